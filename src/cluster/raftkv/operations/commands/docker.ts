import { SECOND } from '../../../../sim/time.ts';
import { ok } from '../../../host/command.ts';
import { fail, gap, sleep, tool } from '../../../host/tool.ts';
import type { Fleet } from '../fleet/fleet.ts';

export const docker = tool<Fleet>(
  {
    name: 'docker',
    about: 'Runs and removes the container of Prometheus on the monitor.',
    options: '-d,--detach -f,--force --name= --network= -p,--publish= -v,--volume=',
    operands: 'VERB NAME',
    verbs: ['run', 'rm'],
  },
  function* ({ args, fleet: { prometheus }, onHost, readFile }) {
    const words = args.operands.join(' ');
    if (onHost !== 'monitor' || !/^(rm prometheus|run prom\/prometheus(:.*)?)$/.test(words))
      gap(args, `${words} on ${onHost}`);
    yield sleep(SECOND);
    if (args.operands[0] === 'rm') {
      if (prometheus.isRunning && !args.has('-f'))
        fail(1, 'Error response from daemon: You cannot remove a running container');
      prometheus.remove();
      return ok('prometheus\n');
    }
    if (prometheus.isRunning)
      fail(125, 'docker: Error response from daemon: Conflict. The container name "/prometheus" is already in use.');
    const mounts = args.all('-v').map((mount) => mount.split(':'));
    prometheus.start(new Map(mounts.map(([outside = '', inside = '']) => [inside, readFile(outside) ?? ''])));
    return ok('');
  },
);
