import { SECOND } from '../../../../sim/time.ts';
import { ok } from '../../command.ts';
import { boot, shutDown } from '../../power.ts';
import { gap, lines, sleep, tool } from '../../tool.ts';

export const reboot = tool(
  { name: 'reboot', about: 'Stops the services of this host, syncs its disk and starts it anew.', operands: '[now]' },
  function* ({ args, fleet, machine }) {
    if (!fleet.hasService(machine)) gap(args, `a boot of ${machine.name}`);
    yield sleep(SECOND);
    shutDown(fleet, machine, args.name);
    boot(machine);
    return ok('');
  },
);

export const apt = tool(
  {
    name: 'apt',
    about: 'Takes its time and changes nothing that is modelled; a new kernel runs after a reboot.',
    options: '-y,--yes -q,--quiet --only-upgrade --no-install-recommends --purge',
    operands: 'update|install|clean|autoclean|autoremove [PACKAGE...]',
  },
  function* ({ args, print }) {
    const [verb = '', ...packages] = args.operands;
    if (!/^(?:install|update|upgrade|(?:auto)?clean|autoremove)$/.test(verb)) gap(args, verb);
    print('Reading package lists... Done\n');
    yield sleep((packages.length > 0 ? 30 : 3) * SECOND);
    return ok(lines(packages.map((name) => `Setting up ${name} ...`)));
  },
);
