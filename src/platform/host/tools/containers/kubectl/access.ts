/** The subcommands that reach into the cluster, or describe the way to it. */
import { tabbed } from '../../../columns.ts';
import { type CommandResult, ok } from '../../../command.ts';
import { FOREVER_US, fail, gap, lines, type Steps, sleep } from '../../../tool.ts';
import type { ApiCall } from './api.ts';
import { KUBELET_VERSION } from './kinds/others.ts';
import { containerOf } from './look-up.ts';
import { group, type Verb, verb } from './verb.ts';

/** The one cluster answers to the name of any context. */
const CONTEXT = 'firedrill';

function copy(call: ApiCall): CommandResult {
  const places = call.args.operands.map((word) =>
    word.replace(/^(?:[\w-]+\/)?([\w-]+):/, (_all, pod) => `${containerOf(call, pod).machine.name}:`),
  );
  return { ...ok(''), exec: { host: call.onHost, argv: ['scp', '-r', ...places] } };
}

/** A pod of its own needs a host, and a world has a fixed number of them. */
function run(call: ApiCall): CommandResult {
  const { args, onHost } = call;
  if (!args.has('-i')) gap(args, 'a pod that goes on without its terminal');
  const [target = '', ...command] = args.operands;
  const node = /^nodes?\/(.*)/.exec(target)?.[1];
  if (node !== undefined && call.fleet.machineOf(node, onHost) === null)
    fail(1, `Error from server (NotFound): nodes "${node}" not found`);
  const host = args.name.endsWith('run') ? onHost : (node ?? containerOf(call).machine.name);
  call.mayDiffer?.(`${args.name}, which uses the programs and the network of ${host} for any image,`);
  const argv = ['env', ...args.all('--env'), ...(command.length > 0 ? command : ['sh'])];
  return { ...ok(''), exec: { host, argv } };
}

function* forward(call: ApiCall): Steps {
  const { machine } = containerOf(call);
  const forwards = call.fleet.kubernetes?.forwards;
  const pairs = call.args.operands.slice(1).map((word) => word.split(':').map(Number));
  call.mayDiffer?.('kubectl port-forward, which only curl can use here,');
  try {
    for (const [local = 0, port = local] of pairs) {
      forwards?.set(`${call.onHost}:${local}`, { machine, port });
      call.print(`Forwarding from 127.0.0.1:${local} -> ${port}\n`);
    }
    yield sleep(FOREVER_US);
    return ok('');
  } finally {
    for (const [local] of pairs) forwards?.delete(`${call.onHost}:${local}`);
  }
}

function saying(name: string, options: string, operands: string, text: (call: ApiCall) => string): Verb {
  return verb(
    { name, about: 'Answers for the one cluster, on which anybody may do anything.', options, operands },
    (call) => {
      call.mayDiffer?.(`what kubectl ${name} says`);
      return ok(text(call));
    },
  );
}

const TERMINAL = '-i,--stdin -t,--tty --image= --env= -q,--quiet';

export const ACCESS_VERBS: readonly Verb[] = [
  verb({ name: 'cp', about: 'Copies files from or to a pod.', options: '-c,--container=', operands: 'FROM TO' }, copy),
  verb(
    {
      name: 'run',
      about: 'Runs a command.',
      options: `${TERMINAL} --rm --restart= --command`,
      operands: 'NAME [WORD...]',
    },
    run,
  ),
  verb(
    {
      name: 'debug',
      about: 'Runs a command in a pod or on a node.',
      options: `${TERMINAL} --target=`,
      operands: 'POD [WORD...]',
    },
    run,
  ),
  verb({ name: 'port-forward', about: 'Leads local ports to a pod.', operands: 'POD PORTS...' }, forward),
  saying('version', '--client', '', () =>
    lines(['Client', 'Server'].map((side) => `${side} Version: ${KUBELET_VERSION}`)),
  ),
  saying('cluster-info', '', '', () => 'Kubernetes control plane is running at https://10.96.0.1:443\n'),
  saying('api-resources', '', '', ({ api }) => tabbed([['NAME'], ...api.kinds.map(({ names }) => [names[1]])], 6)),
  group('auth', [saying('auth can-i', '', 'VERB TYPE', () => 'yes\n')]),
  group('config', [
    saying('config current-context', '', '', () => `${CONTEXT}\n`),
    saying('config get-contexts', '', '', () =>
      tabbed(
        [
          ['CURRENT', 'NAME'],
          ['*', CONTEXT],
        ],
        6,
      ),
    ),
    saying('config use-context', '', 'NAME', ({ args }) => `Switched to context "${args.operands[0]}".\n`),
    saying('config set-context', '--current', '[NAME]', (call) => {
      if (call.fleet.kubernetes !== null) call.fleet.kubernetes.usualNamespace = call.args.text('-n') ?? 'default';
      return `Context "${CONTEXT}" modified.\n`;
    }),
  ]),
];
