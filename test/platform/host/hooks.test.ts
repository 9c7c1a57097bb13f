import { expect, it } from 'vitest';
import type { FirewallRule } from '../../../src/platform/host/firewall.ts';
import type { HostFleet } from '../../../src/platform/host/host-fleet.ts';
import { Journald } from '../../../src/platform/host/journald.ts';
import { sleep } from '../../../src/platform/host/tool.ts';
import { Rig } from '../../cluster/commands/kit.ts';
import { terminal } from '../../cluster/commands/terminal.ts';

function printed(script: string, hooks: Partial<HostFleet> = {}, rig = new Rig()): string[] {
  Object.assign(rig.fleet, hooks);
  return terminal(rig, 'replica-0')(`exec 2>&1; ${script}`).stdout.trimEnd().split('\n');
}

it('curl follows a redirect with its body, and waits no longer than -m', () => {
  const http: HostFleet['http'] = function* (machine, _, { method, body }) {
    yield sleep(300_000);
    const headers = ['Location: http://replica-1/k'];
    return { code: machine.id === 0 ? 307 : 201, contentType: 'text/plain', headers, body: `${method} ${body}` };
  };
  const script = `curl -L -X PUT -d v -w ' %{http_code}\n' localhost/k; curl -sLm 0.5 localhost/k; echo $?`;
  expect(printed(script, { http })).toEqual(['PUT v 201', '28']);
});

it('curl minds the names and the end of a certificate', () => {
  const certificate: HostFleet['certificate'] = ({ id }) => ({
    names: ['replica-0', 'replica-1'],
    issuer: 'CN=ca',
    fromMs: 0,
    untilMs: id === 1 ? 1 : 2 ** 50,
  });
  const script =
    'for k in "" -k; do for n in 0 1 2; do curl $k -so /dev/null https://replica-$n:9090/health; echo $?; done; done';
  expect(printed(script, { certificate }).join(' ')).toBe('0 60 60 0 0 0');
});

it('a rule of iptables closes one port until it is deleted', () => {
  const firewall = {
    rules: [] as readonly FirewallRule[],
    replace: (rules: readonly FirewallRule[]) => void Object.assign(firewall, { rules }),
  };
  const script = `try() { nc -zw1 replica-1 $1; echo $?; }
    iptables -A OUTPUT -p tcp --dport 9090 -j DROP; iptables -S OUTPUT | tail -1; try 9090; try 22; iptables -D OUTPUT 1; try 9090`;
  expect(printed(script, { firewall: () => firewall })).toEqual([
    '-A OUTPUT -p tcp -m tcp --dport 9090 -j DROP',
    '1',
    '0',
    '0',
  ]);
});

it('the owner of a port is found and ended', () => {
  const all = [{ pid: 77, user: 'root', command: 'nginx', ports: [8080], end: (): void => void all.pop() }];
  const script = 'netstat -tlp | grep -o "http-alt\\|77/.*x"; kill $(lsof -ti :8080); lsof -i :8080; echo $?';
  expect(printed(script, { processes: () => all })).toEqual(['http-alt', '77/nginx', '1']);
});

it('connections go with the server', () => {
  const count = 'ss -Htn dst 10.0.0.11 | wc -l';
  expect(printed(`${count}; systemctl disable --now kimberlite; ${count}; systemctl is-enabled kimberlite`)).toEqual([
    '2',
    '0',
    'disabled',
  ]);
});

it('a vacuum spares the file that is written', () => {
  const rig = new Rig();
  const journald = new Journald(rig.machine(0), 1_024);
  rig.machine(0).logLine('kimberlite', 'error', 'evidence');
  const script =
    'for o in "" --rotate; do journalctl $o --vacuum-size=1 2>/dev/null; journalctl | grep -c evidence; done';
  expect(printed(script, { journald: () => journald }, rig)).toEqual(['1', '0']);
});
