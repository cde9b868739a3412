import { h, type ComponentChild } from 'preact';
import { useEffect, useLayoutEffect, useRef } from 'preact/hooks';
import { FIELDS, queryOf } from './place.ts';

/** The texts of the choices under "Show", by the method that they select. */
const METHODS = {
  '': 'All',
  INVITE: 'Calls',
  REGISTER: 'REGISTER',
  SUBSCRIBE: 'SUBSCRIBE',
  MESSAGE: 'MESSAGE',
  OPTIONS: 'OPTIONS',
};

interface Props {
  /** The search in force, as a query. */
  search: string;
  onSearch: (search: string) => void;
}

/** The fields of a search. The key "/" leads to the first one. */
export function SearchForm({ search, onSearch }: Props): ComponentChild {
  const form = useRef<HTMLFormElement>(null);
  const field = (name: string): HTMLInputElement =>
    form.current?.elements.namedItem(name) as HTMLInputElement;
  useLayoutEffect(() => {
    for (const name of FIELDS) field(name).value = new URLSearchParams(search).get(name) ?? '';
  }, [search]);
  useEffect(() => {
    addEventListener('keydown', (event) => {
      if (event.key !== '/' || (event.target as HTMLInputElement).type === 'text') return;
      event.preventDefault();
      field('party').focus();
      field('party').select();
    });
  }, []);
  const onSubmit = (event: Event): void => {
    event.preventDefault();
    onSearch(queryOf(FIELDS.map((name) => [name, field(name).value.trim()])));
  };
  const methods = Object.entries(METHODS).map(([value, text]) => h('option', { value }, text));
  return h(
    'form',
    { role: 'search', autocomplete: 'off', onSubmit, ref: form },
    h(
      'label',
      { class: 'wide' },
      'Search',
      h('input', {
        name: 'party',
        placeholder: 'Number, name, target, IP or Call-ID',
        title: 'Press / to search',
      }),
    ),
    h('label', null, 'Status', h('input', { name: 'status', placeholder: '403 or 4xx', size: 9 })),
    h('label', null, 'Since', h('input', { name: 'since', placeholder: '10m or 14:03', size: 11 })),
    h('label', null, 'Until', h('input', { name: 'until', placeholder: 'now', size: 8 })),
    h('label', null, 'Show', h('select', { name: 'method' }, methods)),
    h('button', null, 'Find'),
  );
}
