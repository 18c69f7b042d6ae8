// Sizes, and the memory in use against the cluster's limit and the quotas.
import {count, element, name, plural} from './dom.js';

// The alerts fire at this share too.
const WARNING_SHARE = 0.8;

export function memory(bytes) {
  const [unit, length] = [['GiB', 2 ** 30], ['MiB', 2 ** 20], ['KiB', 2 ** 10]].find(([, each]) => bytes >= each) ?? [];
  return unit ? `${(bytes / length).toFixed(1)} ${unit}` : plural(bytes, 'byte');
}

function gauge(subject, used, limit, ...notes) {
  const share = limit === 0 ? 1 : used / limit;
  const text = `${memory(used)} of ${memory(limit)}${limit === 0 ? '' : ` (${count(100 * share)}%)`}`;
  const bar = element('progress');
  bar.value = share;
  bar.dataset.tone = share >= 1 ? 'BAD' : share > WARNING_SHARE ? 'WARNING' : 'ACTIVE';
  return element('label', 'gauge', element('span', '', ...subject, ' ', element('b', '', text)), bar,
      element('small', '', notes.join(' ')));
}

export const limitGauge = ({used, limit, budget, limitingVoter, store}) => gauge(['The recipes use'], used, limit,
    limitingVoter === null ? 'The limit is the budget.'
      : `The heap of voter ${limitingVoter} keeps the limit below the budget of ${memory(budget)}.`,
    store > 0 ? `The key-value store takes another ${memory(store)} of the heap.` : '');

export const recordsGauge = (used, limit) => gauge(['The records use'], used, limit);

export const quotaGauge = ({namespace, used, quota}) =>
  gauge(namespace ? ['Quota of ', name(namespace), ':'] : ['Quota of names without a namespace:'], used, quota);
