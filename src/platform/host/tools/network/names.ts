import { SECOND } from '../../../../sim/time.ts';
import { type CommandResult, failed, ok } from '../../command.ts';
import { addressOf } from '../../host-fleet.ts';
import { Ending } from '../../misuse.ts';
import { type Call, gap, lines, type Steps, sleep, tool } from '../../tool.ts';

export const NAME_SERVER = '10.0.0.2';
/** Three tries of five seconds. */
const PATIENCE_US = 15 * SECOND;
const UNANSWERED = `${`;; communications error to ${NAME_SERVER}#53: timed out\n`.repeat(3)};; no servers could be reached\n\n`;

/** When no server answers, the tool ends with `silence`. */
function* lookUp({ args, fleet, onHost }: Call, name: string, silence: CommandResult): Steps<string | null> {
  if (/^[\d.]+$/.test(name)) gap(args, 'the name of an address');
  const said = fleet.lookUp?.(name, onHost) ?? null;
  if (said === 'down') {
    yield sleep(PATIENCE_US);
    throw new Ending(silence);
  }
  if (said !== null) return said;
  const machine = fleet.machineOf(name.replace(/\.$/, ''), onHost);
  return machine === null ? null : addressOf(machine, name);
}

export const nslookup = tool(
  { name: 'nslookup', about: 'The address of a name.', operands: 'NAME [SERVER]' },
  function* (call) {
    const [name = '', server] = call.args.operands;
    if (server !== undefined) gap(call.args, 'another name server');
    const address = yield* lookUp(call, name, { ...ok(UNANSWERED), code: 1 });
    const answer = address === null ? `** server can't find ${name}: NXDOMAIN` : `Name:\t${name}\nAddress: ${address}`;
    return {
      ...ok(lines([`Server:\t\t${NAME_SERVER}`, `Address:\t${NAME_SERVER}#53`, '', answer, ''])),
      code: address === null ? 1 : 0,
    };
  },
);

export const dig = tool({ name: 'dig', about: 'The address of a name.', operands: 'WORD...' }, function* (call) {
  const { args } = call;
  const [name, more] = args.operands.filter((word) => !/^(\+(short|noall|answer)|A)$/i.test(word));
  if (name === undefined || more !== undefined) return gap(args, 'more than the address of a name');
  const address = yield* lookUp(call, name, { ...ok(UNANSWERED), code: 9 });
  if (args.operands.includes('+short')) return ok(address === null ? '' : `${address}\n`);
  call.mayDiffer?.('what dig prints around its answer');
  const head = `;; ->>HEADER<<- opcode: QUERY, status: ${address === null ? 'NXDOMAIN' : 'NOERROR'}`;
  return ok(
    lines([head, ...(address === null ? [] : ['', ';; ANSWER SECTION:', `${name}.\t\t30\tIN\tA\t${address}`])]),
  );
});

export const getent = tool(
  { name: 'getent', about: 'The address of a name.', operands: 'hosts [NAME...]' },
  function* (call) {
    const [database, name, more] = call.args.operands;
    if (database !== 'hosts' || name === undefined || more !== undefined) return gap(call.args, 'more than hosts NAME');
    const address = yield* lookUp(call, name, failed(2, ''));
    return address === null ? failed(2, '') : ok(`${address.padEnd(15)} ${name}\n`);
  },
);
