// The console's lists: their columns, and the actions on each row.
import {showDialog} from './dialog.js';
import {badge, byId, copies, count, duration, element, exact, link, name, paragraph, plural, small} from './dom.js';
import {limitGauge, memory, quotaGauge, recordsGauge} from './memory.js';

const TONES = {SUCCEEDED: 'GOOD', FAILED: 'BAD', INTERRUPTED: 'WARNING'};
const PROGRESS_MILLIS = 1000;
// The codec for strings writes empty text as four zero bytes, and so does a codec for a 32-bit 0.
const ZERO = '\\x00'.repeat(4);
const KINDS = ['counters', 'settings', 'messages', 'offer-keys', 'latches', 'work-items'];

const words = constant => constant.toLowerCase().replaceAll('_', ' ');
const preview = row => element('code', '', name(row.value), row.truncated ? '…' : '');
const application = row => row.application ? small(name(row.application)) : '';
const size = row => small(memory(row.bytes), row.binary ? ', binary' : '');
const time = iso => iso ? Object.assign(element('time'), {dateTime: iso, title: new Date(iso).toString()}) : '–';

const isZero = row => row.binary && row.value === ZERO;
const ofMessage = (verb, id, queue) => [`${verb} message ${id} of `, exact(queue)];
const ofJob = (verb, job) => [`${verb} job `, exact(job)];

const settingValue = row => isZero(row) ? [small('empty text, or a binary 0'), ...rejections(row)]
  : [preview(row), size(row), ...rejections(row)];

const lingers = millis => `lingers for about ${duration(millis)}, so that its HTTP client can stop.`;

/** Shortens a stack frame to its method, file and line. */
const method = frame => frame.replace(/^[^(]*\./, '');

const failure = row =>
  [name(row.cause || '–'), ...row.frames.map(frame => Object.assign(small('at ', name(method(frame))), {title: frame}))];

const instance = row => [name(row.application || `node ${row.node}`), ...row.host ? [' on ', name(row.host)] : []];

const rejections = row => row.rejections.length === 0 ? [] : [badge('rejected', 'BAD'),
  ...row.rejections.map(each => small(...instance(each), ' keeps its last good value or its default: ', name(each.error)))];

function jobState(job) {
  const paused = job.paused ? badge('paused', 'WARNING') : '';
  const queued = job.triggered ? small('a triggered run is waiting') : '';
  if (job.runningOn !== null) {
    return [badge('running', 'ACTIVE'), ' ', paused, small(`node ${job.runningOn}, started `, time(job.since)), queued];
  }
  return [paused || badge(job.nodes.length === 0 ? 'not deployed' : 'scheduled', ''), queued];
}

/**
 * Returns the lists by name. read(list, parameters) loads a page, send(action, parameters, description) performs an
 * action, and control(label, action, handler, destroys) makes a button that is disabled if the action is denied.
 */
export function createViews({read, send, control}) {
  const direct = (label, action, what, parameters) => control(label, action, () => send(action, parameters, {what}));

  /** The question and the outcome name the action with the same words. */
  function ask(verb, action, description, content, parameters, destroys) {
    const [start, ...rest] = copies(description.what);
    showDialog([start[0].toUpperCase() + start.slice(1), ...rest, '?'], content,
        {verb, destroys, action: () => send(action, parameters, description)});
  }

  const confirmed = (verb, action, description, text, parameters) =>
    control(verb, action, () => ask(verb, action, description, [paragraph(text)], parameters, true), true);

  /** Asks about all dead letters that match the filter. While the server works, the dialog counts those that are left. */
  const onAllDead = (verb, action, queue, text, destroys) => control(`${verb} all`, action, async () => {
    const selection = {name: queue, filter: byId('filter').value};
    const {total, seenString: seen} = await read('dead', {...selection, max: 1});
    const progress = Object.assign(paragraph(), {role: 'status'});
    const showProgress = () => read('dead', {...selection, seen, max: 1}).then(
        left => progress.replaceChildren(`${count(total - left.total)} of ${count(total)} done`), () => {});
    showDialog([`${verb} ${plural(total, 'dead letter')} of `, exact(queue), '?'],
        [selection.filter && paragraph('Their causes contain “', name(selection.filter), '”.'), paragraph(text), progress],
        {verb, destroys, action() {
          const timer = setInterval(showProgress, PROGRESS_MILLIS);
          return send(action, {...selection, seen}, {
            what: [`${verb.toLowerCase()} dead letters of `, exact(queue)],
            done: answer => ` It ${destroys ? 'deleted' : 'redrove'} ${count(answer.count)}.`,
          }).finally(() => clearInterval(timer));
        }});
  }, destroys);

  const messages = {
    tab: 'queues', id: row => row.idString,
    headings: ['Message', 'State', 'Last failure', 'Payload'],
    cells: row => [
      [element('b', '', row.idString), small(plural(row.attempts, 'attempt'), row.priority ? `, priority ${row.priority}` : ''),
        small('offered ', time(row.offered))],
      [badge(row.state, row.state === 'leased' ? 'ACTIVE' : ''), row.due ? small('retry ', time(row.due)) : ''],
      failure(row),
      [preview(row), size(row)],
    ],
    actions: (row, queue) => [
      viewer('messages', queue, row.idString),
      row.state === 'delayed' && row.attempts > 0
        && direct('Retry now', 'retry', ofMessage('retry', row.idString, queue), {name: queue, seen: row.idString}),
    ],
  };

  async function whole(list, target, id) {
    const [row] = (await read(list, {name: target, id})).entries;
    if (!row) {
      throw new Error('That entry no longer exists.');
    }
    return row;
  }

  const viewer = (list, target, id) => control('View', 'view', async () => {
    const row = await whole(list, target, id);
    showDialog([exact(target), ` · ${id}`], [element('pre', '', row.value), size(row)]);
  });

  async function previewPurge(kind, selection) {
    const found = await read(`purge/${kind}`, selection);
    const named = verb => [`${verb} the ${kind} ${selection.prefix ? 'under' : 'of'} `, exact(selection.prefix ?? selection.name)];
    showDialog([...named('Delete'), '?'], [
      paragraph(`This deletes ${count(found.count)} of them, with ${memory(found.bytes)}. It cannot be undone.`),
      kind === 'messages' ? paragraph('That includes delayed messages and dead letters.') : '',
      found.inUse > 0 ? paragraph(`It keeps what is in use: ${count(found.inUse)}.`) : '',
      selection.prefix ? element('div', '', 'The first names:', ...found.examples.map(each => small(name(each)))) : '',
    ], found.count === 0 ? {} : {
      verb: 'Delete', destroys: true, action: () => send(`purge/${kind}`, {...selection, seen: found.seenString},
          {what: named('delete'), done: answer => ` It deleted ${count(answer.count)}.`}),
    });
  }

  const purge = (kind, selection) => control('Purge', 'purge', () => previewPurge(kind, selection), true);

  function askForPrefix(prefix) {
    const kind = element('select', '', ...KINDS.map(each => element('option', '', each)));
    const field = Object.assign(element('input'), {value: prefix});
    showDialog(['Purge by prefix'], [element('label', '', 'Kind', kind), element('label', '', 'Prefix', field)],
        {verb: 'Preview', action: () => previewPurge(kind.value, {prefix: field.value})});
  }

  const release = row => confirmed('Release', 'release',
      {what: ['release ', exact(row.name)], done: ({lingerMillis}) => lingerMillis > 0 ? ` The lock ${lingers(lingerMillis)}` : ''},
      `Node ${row.node} loses the hold with token ${row.tokenString}. Its code is not stopped.`
        + (row.lingerMillis > 0 ? ` The lock then ${lingers(row.lingerMillis)}` : ''),
      {name: row.name, seen: row.tokenString});

  const free = row => confirmed('Free now', 'release-now', {what: ['free ', exact(row.name), ' now']},
      `The HTTP client of the hold with token ${row.tokenString} may still be working, and would then work beside the next holder.`
        + ` Free the lock now only if that client has stopped. ${row.lingering ? 'Otherwise' : 'After "Release",'}`
        + ` it is free within about ${duration(row.lingerMillis)}.`,
      {name: row.name, seen: row.tokenString});

  function edit({key, value, revisionString: seen}, warning = '') {
    const keyField = Object.assign(element('input'), {value: key});
    const valueField = Object.assign(element('textarea'), {value, rows: 8, spellcheck: false});
    const fields = [key ? '' : element('label', '', 'Key', keyField), element('label', '', 'Value', valueField), warning];
    showDialog(key ? ['Change ', exact(key)] : ['Add a setting'], fields, {verb: 'Save', action: () =>
      send('set', {name: key || keyField.value, seen}, {
        what: [`${key ? 'change' : 'add'} setting `, exact(key || keyField.value)],
        // A text area turns every line break into a line feed.
        body: value.includes('\r\n') ? valueField.value.replaceAll('\n', '\r\n') : valueField.value,
        stale: key ? 'It has changed since you opened it. Copy your text, and open it again.' : 'It exists already.',
      })});
  }

  async function change(row) {
    if (isZero(row)) {
      edit({...row, value: ''}, small('The value is empty text, or a binary 0. Save only if the services read it as text.'));
    } else {
      edit(row.truncated ? await whole('history', row.key, row.revisionString) : row);
    }
  }

  async function rollBack(key, to, seen) {
    const version = await whole('history', key, to);
    ask('Roll back', 'rollback',
        {what: ['roll back setting ', exact(key), ` to revision ${to}`], stale: 'It has changed since you saw it.'},
        [paragraph('This becomes its value:'), element('pre', '', version.value), size(version)], {name: key, seen, to}, false);
  }

  return {
    instances: {
      title: 'Instances', filter: 'application or host', id: row => row.node,
      headings: ['Instance', 'Host', 'Version of zab', 'State', 'Holds'],
      cells: row => [
        [element('b', '', name(row.application ?? 'unnamed')),
          small(`${row.client ? 'client' : 'node'} ${row.node}`, row.server ? ` of server ${row.server}` : '',
            row.namespace ? `, namespace ${row.namespace}` : '')],
        name(row.host ?? '–'),
        name(row.version ?? '–'),
        [badge(row.state, row.state === 'connected' ? 'GOOD' : 'WARNING'), row.since ? small('joined ', time(row.since)) : ''],
        [count(row.held), ...row.holds.map(each => small(name(each)))],
      ],
      actions: () => [],
    },
    usage: {
      title: 'Memory ', filter: 'kind or name', id: row => `${row.kind} ${row.name}`,
      gauges: budget => [limitGauge(budget), ...budget.recordLimit ? [recordsGauge(budget.records, budget.recordLimit)] : []],
      headings: ['Name', 'Kind', 'Entries', 'Size'],
      cells: row => [element('b', '', exact(row.name), row.prefix ? '*' : ''), row.kind, count(row.count), memory(row.bytes)],
      actions: row => [
        row.prefix && link('usage', row.name, 'Names'),
        row.deletable && purge(row.kind, row.prefix ? {prefix: row.name} : {name: row.name}),
      ],
      tools: prefix => [link('namespaces', '', 'By namespace'), control('Purge by prefix', 'purge', () => askForPrefix(prefix))],
    },
    namespaces: {
      title: 'Memory by namespace', tab: 'usage', filter: 'namespace', id: row => row.namespace,
      gauges: (budget, rows) => [limitGauge(budget),
        ...budget.entries.filter(quota => rows.some(row => row.namespace === quota.namespace)).map(quotaGauge)],
      headings: ['Namespace', 'Size'],
      cells: row => [row.namespace ? element('b', '', row.namespace) : 'No namespace', memory(row.bytes)],
      actions: row => [link('usage', row.namespace && `${row.namespace}:`, 'Names')],
    },
    jobs: {
      title: 'Jobs', filter: 'name or error', id: job => job.job,
      headings: ['Job', 'State', 'Last run', 'Next run'],
      cells: job => [
        [element('b', '', exact(job.job)), small(name(job.scheduleText)), application(job)],
        jobState(job),
        job.outcome
          ? [badge(words(job.outcome), TONES[job.outcome]), ' ', time(job.last), small(name(job.failure ?? ''))] : '–',
        time(job.next),
      ],
      actions: ({job, tokenString: seen, runningOn, nodes, paused}) => [
        seen && confirmed('End run', 'end', {what: ofJob('end the run of', job)},
            `This interrupts the task on node ${runningOn}, token ${seen}. Its work may stay half done.`,
            {name: job, seen}),
        nodes.length > 0 ? direct('Trigger', 'trigger', ofJob('trigger', job), {name: job}) : confirmed('Remove', 'remove',
            {what: ofJob('remove', job)}, 'This deletes the job and its record of runs.', {name: job}),
        paused ? direct('Resume', 'resume', ofJob('resume', job), {name: job})
          : direct('Pause', 'pause', ofJob('pause', job), {name: job}),
      ],
    },
    queues: {
      title: 'Queues', source: 'backlogs', filter: 'name', id: row => row.queue,
      headings: ['Queue', 'Ready', 'Oldest ready', 'Delayed', 'Leased', 'Dead', 'Consumers'],
      cells: row => [
        [element('b', '', exact(row.queue)), ...row.full ? [' ', badge('full', 'BAD')] : [], size(row)],
        count(row.ready), time(row.oldest),
        count(row.delayed), count(row.leased),
        row.dead > 0 ? badge(count(row.dead), 'BAD') : '0',
        row.consumers > 0 ? link('consumers', row.queue, count(row.consumers)) : badge('none', row.ready > 0 ? 'WARNING' : ''),
      ],
      actions: row => [
        row.dead > 0 && link('dead', row.queue, 'Dead letters'),
        row.delayed > 0 && link('retries', row.queue, 'Retries'),
        link('messages', row.queue, 'Messages'),
        purge('messages', {name: row.queue}),
      ],
    },
    messages: {...messages, title: 'Messages of ', filter: 'state or cause'},
    retries: {...messages, title: 'Retries of ', filter: 'cause'},
    consumers: {
      title: 'Consumers of ', tab: 'queues', filter: 'application or host', id: row => row.node,
      headings: ['Instance', 'State', 'Leased', 'Waiting takes'],
      cells: row => [
        [element('b', '', ...instance(row)), small(`node ${row.node}`)],
        badge(row.state, row.state === 'connected' ? 'GOOD' : 'WARNING'), count(row.leased), count(row.waiting),
      ],
      actions: () => [],
    },
    dead: {
      title: 'Dead letters of ', tab: 'queues', filter: 'cause', id: row => row.idString,
      headings: ['Message', 'Died', 'Cause', 'Payload'],
      cells: row => [
        [element('b', '', row.idString),
          small(plural(row.attempts, 'attempt'), row.crashes ? `, ${row.crashes} crashed` : '')],
        time(row.died),
        failure(row),
        [preview(row), size(row)],
      ],
      actions: ({idString: seen}, queue) => [
        viewer('dead', queue, seen),
        direct('Redrive', 'redrive', ofMessage('redrive', seen, queue), {name: queue, seen}),
        confirmed('Discard', 'discard', {what: ofMessage('discard', seen, queue)}, 'This cannot be undone.',
            {name: queue, seen}),
      ],
      tools: (queue, rows) => rows.length === 0 ? [] : [
        onAllDead('Redrive', 'redrive-all', queue, 'They are delivered again.', false),
        onAllDead('Discard', 'discard-all', queue, 'This cannot be undone.', true),
      ],
    },
    holds: {
      title: 'Locks, semaphores and elections', filter: 'name', id: row => `${row.tokenString} ${row.name}`,
      headings: ['Name', 'Holder', 'Acquired', 'Waiting'],
      cells: row => [
        [element('b', '', exact(row.name)), small(words(row.kind))],
        [`node ${row.node} `, row.lingering || row.revoked ? badge(row.lingering ? 'lingers' : 'releasing', 'WARNING') : '',
          row.lingering ? small(`free within about ${duration(row.lingerMillis)}`) : '',
          small(name([row.application, row.host].filter(Boolean).join(' on '))),
          small(`token ${row.tokenString}`)],
        time(row.since),
        count(row.waiters),
      ],
      actions: row => [!row.lingering && release(row), row.lingerMillis > 0 && free(row)],
    },
    'work-items': {
      title: 'Work items ', tab: 'cluster', filter: 'item or group', id: row => JSON.stringify([row.group, row.item]),
      headings: ['Item', 'Group', 'Weight', 'Owner'],
      cells: row => [
        element('b', '', exact(row.item)), exact(row.group), count(row.weight),
        row.owner === null ? badge('no owner', 'WARNING') : `node ${row.owner}`,
      ],
      actions: () => [],
    },
    settings: {
      title: 'Settings', filter: 'key', id: row => row.key,
      headings: ['Key', 'Value', 'Changed'],
      cells: row => [
        [element('b', '', exact(row.key)), small(row.ephemeral ? 'ephemeral' : '')],
        settingValue(row),
        [time(row.time), small(`node ${row.author}`)],
      ],
      actions: row => [
        link('history', row.key, 'History'),
        (row.binary && !isZero(row)) || row.ephemeral ? viewer('history', row.key, row.revisionString)
          : control('Change', 'set', () => change(row)),
        !row.ephemeral && confirmed('Delete', 'delete',
            {
              what: ['delete setting ', exact(row.key)],
              done: () => [' ', link('history', row.key, 'History')],
              stale: 'It has changed since you saw it.',
            },
            'The services that read it no longer find a value.', {name: row.key, seen: row.revisionString}),
      ],
      tools: () => [
        link('deleted-settings', '', 'Deleted settings'),
        control('Add a setting', 'set', () => edit({key: '', value: '', revisionString: '0'})),
      ],
    },
    'deleted-settings': {
      title: 'Recently deleted settings', tab: 'settings', filter: 'key', id: row => row.key,
      headings: ['Key', 'Last value', 'Written'],
      cells: row => [element('b', '', exact(row.key)), settingValue(row), [time(row.time), small(`node ${row.author}`)]],
      actions: row => [link('history', row.key, 'History')],
    },
    history: {
      title: 'History of ', tab: 'settings', id: row => row.revisionString,
      headings: ['Revision', 'Value', 'Written'],
      cells: row => [
        [row.revisionString, ' ', row.revisionString === row.currentString ? badge('current', 'GOOD') : ''],
        settingValue(row),
        [time(row.time), small(`node ${row.author}`)],
      ],
      actions: ({key, revisionString: to, currentString: seen, ephemeral}) => [
        to !== seen && !ephemeral && control('Roll back', 'rollback', () => rollBack(key, to, seen)),
        viewer('history', key, to),
      ],
    },
  };
}
