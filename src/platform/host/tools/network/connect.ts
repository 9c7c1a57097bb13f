import { SECOND } from '../../../../sim/time.ts';
import { failed, readingInput } from '../../command.ts';
import { addressOf, CONNECT_TIMEOUT_US, reachesPort, roundTripUs } from '../../host-fleet.ts';
import { fail, gap, sleep, tool } from '../../tool.ts';
import { isOpen, portText } from './socket-table.ts';

export const nc = tool(
  {
    name: 'nc',
    about: 'With -z: connects to a port and says whether something listens there.',
    options: '-z -v -4 -w=',
    operands: 'HOST PORT',
  },
  function* ({ args, fleet, machine, onHost }) {
    if (!args.has('-z')) gap(args, 'a connection without -z');
    const [name = '', word = ''] = args.operands;
    if (/^\d+-\d+$/.test(word)) gap(args, 'a range of ports');
    const port = /^\d{1,5}$/.test(word) ? Number(word) : 0;
    if (port < 1 || port > 65_535) return failed(1, `nc: port number invalid: ${word}\n`);
    const to = fleet.machineOf(name, onHost);
    if (to === null) return failed(1, `nc: getaddrinfo for host "${name}" port ${port}: Name or service not known\n`);
    const peer = /^[\d.]+$/.test(name) ? name : `${name} (${addressOf(to, name)})`;
    const say = (code: number, text: string) => failed(code, args.has('-v') ? `${text}\n` : '');
    const limitUs = Math.min((args.number('-w') ?? 0) * SECOND || CONNECT_TIMEOUT_US, CONNECT_TIMEOUT_US);
    const tripUs = roundTripUs(fleet, machine, to);
    if (!reachesPort(fleet, machine, to, port) || tripUs > limitUs) {
      yield sleep(limitUs);
      const why =
        limitUs < CONNECT_TIMEOUT_US ? 'timed out: Operation now in progress' : 'failed: Connection timed out';
      return say(1, `nc: connect to ${peer} port ${port} (tcp) ${why}`);
    }
    yield sleep(tripUs);
    if (!isOpen(fleet, to, port)) return say(1, `nc: connect to ${peer} port ${port} (tcp) failed: Connection refused`);
    return say(0, `Connection to ${peer} ${port} port [tcp/${portText(port, false).replace(/^\d+$/, '*')}] succeeded!`);
  },
);

export const telnet = readingInput(
  tool(
    {
      name: 'telnet',
      about: 'Connects to a port, and closes when its input has ended.',
      options: '-4,--ipv4',
      operands: 'HOST [PORT]',
    },
    function* ({ args, fleet, machine, onHost, stdin, print }) {
      const [name = '', port = '23'] = args.operands;
      if (!/^\d{1,5}$/.test(port)) gap(args, `the port ${port}`);
      if (!/^(quit|exit)?$/.test(stdin.trim())) gap(args, 'talking to a server');
      const to = fleet.machineOf(name, onHost);
      if (to === null) {
        print(`Server lookup failure:  ${name}:${port}, Name or service not known\n`);
        return failed(1, '');
      }
      print(`Trying ${addressOf(to, name)}...\n`);
      const answers = reachesPort(fleet, machine, to, Number(port));
      yield sleep(answers ? roundTripUs(fleet, machine, to) : CONNECT_TIMEOUT_US);
      if (!answers || !isOpen(fleet, to, Number(port)))
        fail(1, `telnet: Unable to connect to remote host: Connection ${answers ? 'refused' : 'timed out'}`);
      return {
        stdout: `Connected to ${name}.\nEscape character is '^]'.\n`,
        stderr: 'Connection closed by foreign host.\n',
        code: 0,
      };
    },
  ),
);
