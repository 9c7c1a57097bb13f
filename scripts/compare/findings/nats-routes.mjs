// Proxies for the routes of nats.mjs. Like TCP in a partition, they keep the bytes of a node that is cut off, and deliver them later.
import { connect, createServer } from 'node:net';

/** Node N listens on port 2622N, and its peers reach it on 2722N. `isolate` cuts off one node, or none. */
export function proxyRoutes(nodes) {
  const links = new Set();
  let cutOff;
  const flush = ({ ends, held }) => {
    if (!ends.includes(cutOff)) for (const [to, bytes] of held.splice(0)) to.write(bytes);
  };
  const servers = nodes.map((node) =>
    createServer((caller) => {
      const link = { ends: [node], held: [] };
      const called = connect(26220 + node, '127.0.0.1');
      const forward = (from, to) => {
        from.on('error', () => {}).on('close', () => to.destroy());
        from.on('data', (bytes) => {
          const name = /"server_name":"n(\d)"/.exec(bytes);
          if (from === caller && name !== null) link.ends[1] ??= Number(name[1]);
          link.held.push([to, bytes]);
          flush(link);
        });
      };
      links.add(link);
      forward(caller, called);
      forward(called, caller);
    }).listen(27220 + node, '127.0.0.1'),
  );
  return {
    isolate(node) {
      cutOff = node;
      links.forEach(flush);
    },
    close: () => servers.map((server) => server.close()),
  };
}
