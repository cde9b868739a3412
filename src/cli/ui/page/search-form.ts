import { h, type ComponentChild } from 'preact';
import { useEffect, useRef } from 'preact/hooks';

/** What the text of a search can be, by the name of its filter. */
const KINDS = { party: 'Number or address', callId: 'Call-ID', endpoint: 'IP address' };

const METHODS = ['', 'REGISTER', 'SUBSCRIBE', 'MESSAGE'];

/** The fields of a search. The key "/" leads to the first one. */
export function SearchForm({ onSearch }: { onSearch: (query: URLSearchParams) => void }): ComponentChild {
  const input = useRef<HTMLInputElement>(null);
  useEffect(() => {
    const focus = (event: KeyboardEvent): void => {
      if (event.key !== '/' || event.target instanceof HTMLInputElement) return;
      event.preventDefault();
      input.current?.focus();
      input.current?.select();
    };
    addEventListener('keydown', focus);
    return () => {
      removeEventListener('keydown', focus);
    };
  }, []);
  const onSubmit = (event: Event): void => {
    event.preventDefault();
    onSearch(queryOf(new FormData(event.target as HTMLFormElement)));
  };
  const kinds = Object.entries(KINDS).map(([value, text]) => h('option', { value }, text));
  return h(
    'form',
    { role: 'search', autocomplete: 'off', onSubmit },
    h(
      'label',
      { class: 'wide' },
      'Search',
      h('input', { name: 'text', placeholder: 'Press / to search', ref: input }),
    ),
    h('label', null, 'By', h('select', { name: 'kind' }, kinds)),
    h('label', null, 'Status', h('input', { name: 'status', placeholder: '403 or 4xx', size: 9 })),
    h('label', null, 'Since', h('input', { name: 'since', placeholder: '10m or 14:03', size: 11 })),
    h('label', null, 'Until', h('input', { name: 'until', placeholder: 'now', size: 8 })),
    h(
      'label',
      null,
      'Show',
      h(
        'select',
        { name: 'method' },
        METHODS.map((value) => h('option', { value }, value || 'Calls')),
      ),
    ),
    h('button', null, 'Find'),
  );
}

function queryOf(form: FormData): URLSearchParams {
  const field = (name: string): string => (form.get(name) as string).trim();
  const filters = {
    [field('kind')]: field('text'),
    status: field('status'),
    since: field('since'),
    until: field('until'),
    method: field('method'),
  };
  return new URLSearchParams(Object.entries(filters).filter(([, value]) => value !== ''));
}
