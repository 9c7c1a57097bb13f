import { SECOND } from '../../../../sim/time.ts';
import { padded, widthOf } from '../../columns.ts';
import { failed, ok } from '../../command.ts';
import { addressOf, CONNECT_TIMEOUT_US, roundTripUs, SSH_PORT } from '../../host-fleet.ts';
import { gap, lines, sleep, tool } from '../../tool.ts';
import { SSHD_PID, serverPid, shortName } from '../processes/process-table.ts';

export const nc = tool(
  {
    name: 'nc',
    about: 'With -z: connects to a port and says whether something listens there.',
    options: '-z -v -4 -w=',
    operands: 'HOST PORT',
  },
  function* ({ args, fleet, machine, onHost }) {
    if (!args.has('-z')) gap(args, 'a connection without -z');
    const [name = '', portText = ''] = args.operands;
    if (/^\d+-\d+$/.test(portText)) gap(args, 'a range of ports');
    const port = /^\d{1,5}$/.test(portText) ? Number(portText) : 0;
    if (port < 1 || port > 65_535) return failed(1, `nc: port number invalid: ${portText}\n`);
    const to = fleet.machineOf(name, onHost);
    if (to === null) return failed(1, `nc: getaddrinfo for host "${name}" port ${port}: Name or service not known\n`);
    const peer = /^[\d.]+$/.test(name) ? name : `${name} (${addressOf(to, name)})`;
    const say = (code: number, text: string) => failed(code, args.has('-v') ? `${text}\n` : '');
    const limitUs = Math.min((args.number('-w') ?? 0) * SECOND || CONNECT_TIMEOUT_US, CONNECT_TIMEOUT_US);
    const tripUs = roundTripUs(fleet, machine, to);
    if (!fleet.reaches(machine, to) || tripUs > limitUs) {
      yield sleep(limitUs);
      const why =
        limitUs < CONNECT_TIMEOUT_US ? 'timed out: Operation now in progress' : 'failed: Connection timed out';
      return say(1, `nc: connect to ${peer} port ${port} (tcp) ${why}`);
    }
    yield sleep(tripUs);
    if (!fleet.listens(to, port)) return say(1, `nc: connect to ${peer} port ${port} (tcp) failed: Connection refused`);
    return say(0, `Connection to ${peer} ${port} port [tcp/${port === SSH_PORT ? 'ssh' : '*'}] succeeded!`);
  },
);

export const ss = tool(
  {
    name: 'ss',
    about:
      'With -l: the ports that this host listens on. Messages travel without connections, so there are none to show.',
    options: '-l,--listening -t,--tcp -u,--udp -n,--numeric -p,--processes -4,--ipv4 -H,--no-header',
    operands: '[FILTER...]',
  },
  ({ args, fleet, machine }) => {
    if (!args.has('-l')) gap(args, 'a list of connections (without -l)');
    const filter = args.operands.join(' ');
    const [, wanted] =
      /^$|^\(? ?(?:sport (?:==?|eq)|src) :?(\d+) ?\)?$/.exec(filter) ?? gap(args, `the filter '${filter}'`);
    const ports = args.has('-u') && !args.has('-t') ? [] : [SSH_PORT, ...fleet.ports];
    const rows = ports
      .filter((port) => fleet.listens(machine, port) && port === Number(wanted ?? port))
      .map((port) => {
        const [name, pid] = port === SSH_PORT ? ['sshd', SSHD_PID] : [shortName(fleet.program), serverPid(machine)];
        const users = args.has('-p') ? ` users:(("${name}",pid=${pid},fd=${3 + ports.indexOf(port)}))` : '';
        return [
          'tcp ',
          'LISTEN ',
          '0 ',
          '128 ',
          '0.0.0.0:',
          port === SSH_PORT && !args.has('-n') ? 'ssh' : `${port}`,
          ' 0.0.0.0:',
          '*',
          users,
        ];
      });
    // The last two titles do run together in iproute2 6.1.
    if (!args.has('-H'))
      rows.unshift([
        'Netid ',
        'State ',
        'Recv-Q ',
        'Send-Q ',
        'Local Address:',
        'Port',
        ' Peer Address:',
        'Port',
        'Process',
      ]);
    const cell = (text: string, at: number): string => padded(text, widthOf(rows, at) * (text.endsWith(':') ? 1 : -1));
    return ok(
      lines(
        rows.map((row) =>
          row
            .map(cell)
            .slice(args.has('-t') === args.has('-u') ? 0 : 1)
            .join(''),
        ),
      ),
    );
  },
);
