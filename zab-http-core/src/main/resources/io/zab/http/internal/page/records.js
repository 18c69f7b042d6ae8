// The tab Data: the records with their maps, and what this node has counted for them.
import {get} from './actions.js';
import {badge, count, duration, element, exact, link, name, small} from './dom.js';
import {memory, recordsGauge} from './memory.js';
import {authorization} from './token.js';

export const PAGE_ROWS = 50;
const WINDOW_MILLIS = 60000;
const WINDOW_MILLIS_MIN = 1000;
// The alerts have these thresholds too.
const SLOW_SHARE = 0.5;
const HOT_CONFLICTS_PER_SECOND = 1;
const HOT_RUNS_PER_UPDATE = 1.2;

// The lists that were read within the window, oldest first.
let samples = [];

export const loadRecords = signal => get('records', {}, {signal});

/** Returns why the caller may not read or write the entries of these records. */
export function lacks(records, right) {
  const rights = `the right${records.length === 1 ? '' : 's'} ${records.map(record => `record=${record}:${right}`).join(', ')}`;
  return authorization().Authorization ? `The token lacks ${rights}.` : `Entries need a token with ${rights}, but this node has no tokens.`;
}

const sum = numbers => numbers.reduce((total, each) => total + each, 0);
const bytesOf = record => sum(record.maps.map(map => map.bytes));
const updatesOf = record => sum(Object.values(record.updates));
const failuresOf = ({updates}) => updates.overloaded + updates.not_applied + updates.unknown;
const perSecond = rate => rate === null ? '–' : `${rate.toLocaleString('en', {maximumFractionDigits: rate < 10 ? 1 : 0})}/s`;

/** Returns a function that gives the rate per second of any of a record's counts. It gives null until there are two samples. */
function ratesOf(record) {
  const millis = samples.at(-1).at - samples[0].at;
  const old = samples[0].records.find(each => each.name === record.name);
  return counted => old && millis >= WINDOW_MILLIS_MIN ? 1000 * (counted(record) - counted(old)) / millis : null;
}

/** A node that has restarted counts from zero, so its earlier samples are of no use. */
function addSample(records) {
  const at = performance.now();
  const precedes = old => records.every(record => record.name !== old.name || updatesOf(record) >= updatesOf(old));
  samples = [...samples.filter(sample => at - sample.at <= WINDOW_MILLIS && sample.records.every(precedes)), {at, records}];
}

const growth = rate => Math.abs(60 * rate) < 1 ? '' : `${rate > 0 ? '+' : '−'}${memory(Math.round(Math.abs(60 * rate)))}/min`;

function mapRows(record) {
  const rate = ratesOf(record);
  const repeats = rate(each => each.functionRuns) > HOT_RUNS_PER_UPDATE * rate(updatesOf);
  return record.maps.map(map => {
    const rateOf = field => rate(each => each.maps.find(other => other.name === map.name)?.[field] ?? 0);
    return {
      ...map, label: `${record.name}.${map.name}`, record: record.name, mayRead: record.mayRead,
      growth: growth(rateOf('bytes')), conflictRate: perSecond(rateOf('conflicts')),
      hot: repeats && rateOf('conflicts') > HOT_CONFLICTS_PER_SECOND,
    };
  });
}

const figure = (term, value, ...notes) =>
  element('div', '', element('dt', '', term), element('dd', '', ...[value].flat(), ...notes.map(note => small(note))));

function functionFigure(record, rate) {
  const busy = rate(each => each.functionSeconds);
  const runs = rate(each => each.functionRuns);
  // Without a run in the window, the mean is that of all runs.
  const mean = runs > 0 ? busy / runs : record.functionSeconds / record.functionRuns;
  const time = record.functionRuns === 0 ? '–' : mean < 1e-4 ? `${count(1e6 * mean)} µs` : duration(1000 * mean);
  return figure('Function time', [element('b', '', time), ' ', busy > SLOW_SHARE ? badge('slow', 'WARNING') : ''],
      busy === null ? '' : `${count(Math.min(100 * busy, 100))}% busy`,
      runs > 0 && rate(updatesOf) > 0 ? `${(runs / rate(updatesOf)).toFixed(1)} runs per update` : '');
}

function card(record) {
  const rate = ratesOf(record);
  const active = record.activeVersion ? `version ${record.activeVersion}` : 'not active yet';
  const version = record.activeVersion === record.version ? active : `${active}; this node has version ${record.version}`;
  return element('div', 'record', element('h3', '', exact(record.name), ' ', element('span', 'hint', version)), element('dl', '',
      figure('Updates', element('b', '', perSecond(rate(updatesOf))), `${count(updatesOf(record))} in all`,
          failuresOf(record) > 0 ? `${count(failuresOf(record))} failed` : '',
          record.updates.threw > 0 ? `${count(record.updates.threw)} threw` : ''),
      functionFigure(record, rate),
      figure('Size', element('b', '', memory(bytesOf(record))), growth(rate(bytesOf)))));
}

async function load({filter, after}, signal) {
  const {records, limitBytes} = await loadRecords(signal);
  addSample(records);
  const rows = records.flatMap(mapRows).filter(row => row.label.toLowerCase().includes(filter.toLowerCase()));
  const end = (after ?? 0) + PAGE_ROWS;
  const entries = rows.slice(after ?? 0, end);
  const shown = records.filter(record => entries.some(row => row.record === record.name));
  const closed = shown.filter(record => !record.mayRead).map(record => record.name);
  return {
    entries, total: rows.length, cursor: end < rows.length ? end : null,
    emptyText: records.length === 0 ? 'This node has no records.' : undefined,
    denied: {},
    denial: closed.length === 0 ? '' : `Only names and sizes are shown. ${lacks(closed, 'read')}`,
    budget: {at: samples.at(-1).at, records: shown, used: sum(records.map(bytesOf)), limitBytes},
  };
}

export const recordsView = {
  title: 'Records', filter: 'record or map', noun: 'maps', load, id: row => row.label,
  gauges: ({records, used, limitBytes}) => records.length === 0 ? [] : [
    ...records.map(card),
    element('div', '', limitBytes === null ? '' : recordsGauge(used, limitBytes),
        small('The counts are those of this node. The rates cover up to a minute.')),
  ],
  headings: ['Map', 'Types', 'Entries', 'Size', 'Conflicts'],
  cells: row => [
    [element('b', '', exact(row.label)), small(row.kind)],
    [small('key ', name(row.key)), row.value === null ? '' : small('value ', name(row.value))],
    count(row.entries),
    [memory(row.bytes), small(row.growth)],
    [row.conflictRate, ' ', row.hot ? badge('hot', 'WARNING') : '', small(`${count(row.conflicts)} in all`)],
  ],
  actions: row => [row.mayRead && link('entries', row.label, 'Entries')],
};
