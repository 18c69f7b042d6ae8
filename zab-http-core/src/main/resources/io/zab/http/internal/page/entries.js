// The entries of one map: the search, and the dialogs that change an entry. Keys and values are JSON text, and null means absent.
import {get} from './actions.js';
import {showDialog} from './dialog.js';
import {difference} from './diff.js';
import {element, exact, name, paragraph, small} from './dom.js';
import {compact, indent, parseDownTo} from './json.js';
import {lacks, loadRecords, PAGE_ROWS} from './records.js';

const PREVIEW_CHARACTERS = 200;
const INVALID = 400;
const NOT_FOUND = 404;

const pathOf = (...names) => `records/${names.map(encodeURIComponent).join('/')}`;

/** Returns a key as people and the route's parameters give it. */
const plain = (map, key) => map.keyForm === 'text' ? JSON.parse(key) : key;

const showKey = (map, key) => exact(plain(map, key) || key);

const pretty = value => value === null ? '' : indent(value);

function readEntry(map, key, signal) {
  return get(pathOf(map.record, map.name), {key}, {signal, parse: text => parseDownTo(1, text)})
      .catch(failure => failure.answer?.absent ? null : Promise.reject(failure));
}

const firstComponent = map => Object.entries(parseDownTo(1, map.exampleKey))[0] ?? [];

/** Text that is no JSON object stands for the first component of a key. */
function prefixOf(map, search) {
  if (map.prefix === 'text' || search.trimStart().startsWith('{')) {
    return search;
  }
  const [component, example] = firstComponent(map);
  return `{${JSON.stringify(component)}:${example?.startsWith('"') ? JSON.stringify(search) : search}}`;
}

const searchHint = map => map.prefix === 'text' ? 'Find a key by its start'
  : map.prefix ? `Find by ${firstComponent(map)[0]}, or by JSON` : 'Find a whole key';

async function find(map, search, after, signal) {
  if (search && !map.prefix) {
    return {entries: [await readEntry(map, search.trim() || search, signal)].filter(Boolean), next: null};
  }
  return get(pathOf(map.record, map.name), {limit: PAGE_ROWS, ...search && {prefix: prefixOf(map, search)}, ...after !== null && {after}},
      {signal, parse: text => parseDownTo(3, text)});
}

async function load({name: target, filter, after}, signal) {
  const dot = target.lastIndexOf('.');
  const named = {record: target.slice(0, Math.max(dot, 0)), name: target.slice(dot + 1)};
  const record = (await loadRecords(signal)).records.find(each => each.name === named.record);
  const listed = record?.maps.find(each => each.name === named.name);
  // The node explains why a map is not listed: it does not exist, or the token has no right for it.
  // Without its counts, the map stays equal, and the rows are not rebuilt.
  const map = {...listed, ...named, label: target, entries: 0, bytes: 0, conflicts: 0};
  const {entries, next, problem} = await find(map, filter, after, signal).catch(failure =>
    [INVALID, NOT_FOUND].includes(failure.status) ? {entries: [], next: null, problem: failure.message} : Promise.reject(failure));
  return {
    entries,
    subject: map,
    total: filter ? undefined : listed?.entries,
    cursor: next,
    emptyText: problem,
    searchHint: searchHint(map),
    denied: record?.mayWrite ? {} : {write: lacks([named.record], 'write')},
  };
}

/** Returns the list. send and control are those of the other lists. */
export function entriesView({send, control}) {
  const title = (verb, map, key) => [`${verb} `, showKey(map, key), ' in ', exact(map.label)];

  /** Replaces the expected value. If the entry has another, the error's "newer" is that value. */
  async function write(verb, map, key, expect, value) {
    try {
      await send(pathOf(map.record), {
        what: title(verb, map, key),
        body: `[{"map":${JSON.stringify(map.name)},"key":${key},"expect":${expect},"value":${value}}]`,
        stale: expect === null ? 'It exists already.' : 'It has changed since you saw it.',
      });
    } catch (failure) {
      if (failure.stale) {
        // If this read fails too, the next attempt has the same conflict, and reads again.
        failure.newer = await readEntry(map, plain(map, key)).then(entry => entry?.value ?? null, () => undefined);
      }
      throw failure;
    }
  }

  /** Asks in a second dialog. Resolves once the change is done, and otherwise rejects, so that the first dialog stays open. */
  const confirmChange = (map, key, expect, value, note) => new Promise(resolve => {
    const verb = expect === null ? 'Add' : 'Change';
    let outcome = null;
    const change = map.kind === 'set' ? '' : difference(pretty(expect), pretty(value));
    const dialog = showDialog([...title(verb, map, key), '?'], [note, change], {
      verb: 'Save',
      action: () => (outcome = write(verb.toLowerCase(), map, key, expect, value)).catch(() => {}),
    });
    dialog.addEventListener('close', () => resolve(outcome ?? Promise.reject(new Error())));
  });

  /** Without a key, it adds an entry. */
  function edit(map, key = null, value = null) {
    const keyField = Object.assign(element('input'), {value: map.keyForm === 'text' ? '' : map.exampleKey, spellcheck: false});
    const text = pretty(value ?? map.exampleValue);
    const valueField = Object.assign(element('textarea'), {
      value: text, rows: Math.min(Math.max(text.split('\n').length + 1, 4), 14), spellcheck: false, autocapitalize: 'off',
    });
    keyField.autocapitalize = 'off';
    const newer = Object.assign(element('div', 'newer'), {hidden: true});
    // The value that the operator has last seen under a key. Every write expects it.
    let seen = {key, value};

    function showNewer(typedKey, found) {
      seen = {key: typedKey, value: found};
      newer.hidden = false;
      newer.replaceChildren(...found === null ? [paragraph('The entry has been deleted. Saving your text would add it again.')]
        : map.kind === 'set' ? [] : [
          paragraph('The entry now has this value. Your text above is unchanged, so copy into it what you want to keep.'),
          difference(pretty(value ?? found), pretty(found)),
        ]);
    }

    async function review() {
      const typedKey = key ?? (map.keyForm === 'text' ? JSON.stringify(keyField.value) : compact('key', keyField.value));
      const typed = compact('value', valueField.value);
      const expect = typedKey === seen.key ? seen.value : null;
      if (typed === 'null') {
        throw new Error('A value cannot be null. To remove the entry, use Delete.');
      } else if (expect !== null && pretty(typed) === pretty(expect)) {
        throw new Error(map.kind === 'set' ? 'The set has this key already.' : 'The entry has this value already.');
      }
      const note = expect === null || expect === value ? '' : paragraph('This replaces the newer value.');
      await confirmChange(map, typedKey, expect, typed, note).catch(failure => {
        if (failure.newer !== undefined) {
          showNewer(typedKey, failure.newer);
        }
        throw failure;
      });
    }

    showDialog(key === null ? ['Add an entry to ', exact(map.label)] : title('Change', map, key), [
      key === null ? element('label', '', map.keyForm === 'text' ? 'Key' : 'Key as JSON', keyField, small(name(map.key))) : '',
      map.kind === 'set' ? '' : element('label', '', 'Value as JSON', valueField, small(name(map.value))),
      newer,
    ], {verb: 'Review', action: review});
  }

  function remove(map, key, value) {
    let expect = value;
    const shown = element('div');
    const show = (...text) => shown.replaceChildren(
        paragraph(...text), map.kind === 'set' || expect === null ? '' : difference(pretty(expect), ''));
    show('This cannot be undone.');
    showDialog([...title('Delete', map, key), '?'], [shown], {verb: 'Delete', destroys: true, async action() {
      if (expect === null) {
        throw new Error('There is nothing left to delete.');
      }
      await write('delete', map, key, expect, null).catch(failure => {
        if (failure.newer !== undefined) {
          expect = failure.newer;
          show(expect === null ? 'The entry has been deleted already.' : 'The entry now has this value. Deleting it cannot be undone.');
        }
        throw failure;
      });
    }});
  }

  const view = (map, key, value) => showDialog([exact(map.label), ' · ', showKey(map, key)],
      [element('pre', '', pretty(value)), small(name(map.value))]);

  return {
    title: 'Entries of ', tab: 'data', filter: 'key', filterLength: 2000, load, id: row => row.key,
    headings: ['Key', 'Value'],
    cells: ({key, value, error}, map) => [
      key === undefined ? '–' : element('b', '', showKey(map, key)),
      error ? small(name(JSON.parse(error))) : map.kind === 'set' ? small('in the set')
        : element('code', '', name(value.slice(0, PREVIEW_CHARACTERS)), value.length > PREVIEW_CHARACTERS ? '…' : ''),
    ],
    actions: ({key, value, error}, map) => error ? [] : [
      map.kind !== 'set' && control('View', 'view', () => view(map, key, value)),
      map.kind !== 'set' && control('Change', 'write', () => edit(map, key, value)),
      control('Delete', 'write', () => remove(map, key, value), true),
    ],
    tools: map => map.kind ? [control('Add an entry', 'write', () => edit(map))] : [],
  };
}
