// The tree, sessions and watches of a node that serves ZooKeeper's clients.
import {byId, count, duration, element, empty, plural, setText, table, update} from './dom.js';

function size(bytes) {
  return bytes < 2 ** 20 ? `${count(Math.ceil(bytes / 1024))} KiB` : `${count(bytes / 2 ** 20)} MiB`;
}

const figure = (label, value, detail) =>
  element('div', '', element('dt', '', label), element('dd', '', element('strong', '', count(value)), ` ${detail}`));

const figures = zk => [
  figure('Sessions', zk.sessions, `in the cluster, ${count(zk.localSessions)} on this node`),
  figure('Watches', zk.watches, `on ${plural(zk.watchedPaths, 'path')}, on this node`),
  figure('Znodes', zk.nodes, `in ${size(zk.treeBytes)}, ${count(zk.ephemeralNodes)} ephemeral`),
];

const clients = zk => zk.clients.length === 0 ? empty('No client is connected to this node.') : table(
    ['Session', 'Client', 'Connected', 'Timeout', 'Watches', 'Requests'],
    zk.clients.map(client => [
      client.session || 'connecting',
      client.address + (client.secure ? ' (TLS)' : ''),
      new Date(client.since).toLocaleString('en-GB'),
      client.session ? duration(client.timeoutMillis) : '',
      count(client.watches),
      count(client.requests),
    ]));

export function showZookeeper({zookeeper: zk}) {
  byId('zookeeper-panel').hidden = zk === null;
  byId('recipes').hidden = zk !== null;
  if (zk === null) {
    return;
  }
  const connections = `${plural(zk.connections, 'connection')} to this node`;
  setText(byId('zookeeper-state'), zk.serving ? connections : `Admits no clients now; ${connections}`);
  update(byId('zookeeper-figures'), {...zk, clients: null}, () => figures(zk));
  update(byId('zookeeper-clients'), zk.clients, () => [clients(zk)]);
  setText(byId('zookeeper-hint'), zk.connections > zk.clients.length && zk.clients.length > 0
      ? `The table shows the ${count(zk.clients.length)} connections with the most watches.` : '');
}
