// Servers for the real curl, docker and aws to talk to while they are recorded. The answers are ours: what a recording
// shows is how each client reads its arguments and prints an answer.
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';

function serve(port, type, answer) {
  createServer(async (request, response) => {
    const [code, body] = answer(request, await text(request));
    response.sendDate = false;
    response.removeHeader('Connection');
    response.writeHead(code, { 'content-type': type, 'content-length': body.length }).end(body);
  }).listen(port, '127.0.0.1');
}

serve(9090, 'application/json', ({ method, url }) => {
  if (url.split('?')[0] !== '/health') return [404, 'not found\n'];
  return method === 'GET' || method === 'HEAD' ? [200, '{"live": true}\n'] : [405, 'method not allowed\n'];
});

const Image = 'kimberlite/server:v0.3.0';
const Id = '0123456789ab'.padEnd(64, '0');
serve(2375, 'application/json', ({ url }) => {
  const Created = Math.floor(Date.now() / 1000) - 20;
  const listed = { Id, Image, Created, Names: ['/kimberlite'], Command: 'kimberlite-server', Status: 'Up 20 seconds' };
  const answers = [
    ['/_ping', 'OK'],
    ['/version', { Os: 'linux' }],
    ['/containers/json', [listed]],
    ['/images/json', [{ Id, RepoTags: [Image], Created: Created - 21 * 86_400, Size: 120e6 }]],
    ['/kimberlite/json', { Id, State: { Status: 'running', Running: true }, Config: { Image } }],
    ['/kimberlite/stats', { id: Id, name: '/kimberlite' }],
    ['/kimberlite/restart', ''],
  ];
  const found = answers.find(([part]) => url.includes(part));
  return found === undefined ? [404, '{"message":"No such container: nobody"}'] : [200, JSON.stringify(found[1])];
});

const tag = (name, ...inner) => `<${name}>${inner.join('')}</${name}>`;
const state = (name, code, word) => tag(name, tag('code', code), tag('name', word));
const instances = (id, ...inner) => tag('instancesSet', tag('item', tag('instanceId', id), ...inner));
const reservation = (n) =>
  tag(
    'item',
    instances(
      `i-000${n}`,
      tag('instanceType', 'm6i.large'),
      state('instanceState', 16, 'running'),
      tag('tagSet', tag('item', tag('key', 'Name'), tag('value', `node${n}`))),
    ),
  );
serve(4566, 'text/xml', (_request, body) => {
  if (body.includes('ModifyInstanceAttribute')) {
    const message = tag('Message', "The instance 'i-0002' is not in the 'stopped' state.");
    return [400, tag('Response', tag('Errors', tag('Error', tag('Code', 'IncorrectInstanceState'), message)))];
  }
  const stopping = instances('i-0002', state('currentState', 64, 'stopping'), state('previousState', 16, 'running'));
  const all = tag('reservationSet', ...[1, 2, 3].map(reservation));
  return [200, tag('Response', body.includes('StopInstances') ? stopping : all)];
});
