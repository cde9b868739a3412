import { h, type ComponentChild } from 'preact';
import { trafficText } from '../../status/target-traffic.ts';
import { siteStateText, type ClusterView, type ServerView } from '../answers.ts';
import type { History } from './history.ts';
import { PodsView } from './pods-view.ts';
import { counted, timeOfDay } from './wording.ts';

type SiteView = ClusterView['sites'][number];

/** The colour of a site that is not well. */
const SITE_TONES: Readonly<Record<SiteView['state'], string>> = {
  up: 'warn',
  draining: 'warn',
  drained: 'warn',
  'no answer': 'bad',
  'cut off': 'bad',
  'no majority': 'bad',
};

/** What has changed while the page was open, and the sites, targets, pods and media relays. */
export function ClusterPanel({ history }: { history: History }): ComponentChild {
  const { view, changes } = history;
  return [
    list('Changes', changes.map(changeItem)),
    list('Sites', view.sites.map(siteItem)),
    list('Targets', view.targets.map(serverItem)),
    h(PodsView, { history }),
    list('Last re-homes', view.peers.map(peerItem)),
    list('Media relays', view.relays.map(serverItem)),
  ];
}

function list(title: string, items: readonly ComponentChild[]): ComponentChild {
  if (items.length === 0) return null;
  return h('section', { 'aria-label': title }, h('h2', null, title), h('ul', { class: 'card lines' }, items));
}

function changeItem({ afterMs, atMs, text }: History['changes'][number]): ComponentChild {
  const time = afterMs === undefined ? timeOfDay(atMs) : `${timeOfDay(afterMs)}–${timeOfDay(atMs)}`;
  return h('li', { class: 'change' }, h('time', null, time), text);
}

function siteItem(site: SiteView): ComponentChild {
  const { name, state, pods, voters, shards, remoteCopies, notes, isWell } = site;
  const facts = Object.entries({
    'pods up': pods,
    'voters up': voters,
    shards: pods && shards,
    'remote replica in sync': remoteCopies,
  }).filter(([, value]) => value !== '');
  const tone = isWell ? 'good' : SITE_TONES[state];
  return h(
    'li',
    { class: 'site', 'aria-label': `site ${name}` },
    h('header', null, h('b', null, name), h('span', { class: `badge ${tone}` }, siteStateText(state))),
    h(
      'dl',
      null,
      facts.map(([term, value]) => [h('dt', { class: 'dim' }, term), h('dd', null, value)]),
    ),
    notes.map((note) => h('small', { class: 'warn' }, note)),
  );
}

function peerItem({ isWell, peer, text }: ClusterView['peers'][number]): ComponentChild {
  return h(
    'li',
    { class: 'peer' },
    h('span', null, peer),
    h('span', { class: isWell ? 'dim' : 'bad' }, text),
  );
}

/** The line of one server. The first server of a target also gets the target's heading. */
function serverItem(server: ServerView, index: number, all: readonly ServerView[]): ComponentChild {
  const { target, address, calls, health, registration = '', problems = [], isWell } = server;
  const facts = [calls === undefined ? '' : counted(calls, 'call'), health, registration];
  return h(
    'li',
    { class: 'server' },
    all[index - 1]?.target !== target && h('header', null, h('b', null, target), trafficOf(server)),
    h('span', { class: 'dim' }, address),
    h('span', { class: isWell ? 'dim' : 'bad' }, facts.filter(Boolean).join(' · ')),
    problems.map((problem) => h('small', { class: 'bad' }, problem)),
  );
}

/** The recent calls to a target, with a dash for a figure that has no calls to go by. A media relay has no figures. */
function trafficOf({ figures, traffic }: ServerView): ComponentChild {
  if (!figures) return null;
  if (traffic === '') return h('span', { class: 'dim' }, 'no recent attempts');
  return trafficText({ ...figures, asr: figures.asr || '–', acd: figures.acd || '–' });
}
