import { ok } from '../../platform/host/command.ts';
import { fail, lines, sleep, tool } from '../../platform/host/tool.ts';
import { SECOND } from '../../sim/time.ts';
import type { Fleet } from './fleet.ts';

/** No real host has this command. It is there for stubs of a team's own deployment tool. */
export const releaseCommand = tool<Fleet>(
  {
    name: 'release',
    about: "Deploys a release of a service, as the team's pipeline would. Without TAG, it lists the releases.",
    operands: 'SERVICE [TAG]',
  },
  function* ({ args, fleet: { site, platform } }) {
    const [name, tag] = args.operands;
    const services = site.services.filter((each) => each.kind === 'node' && [each.name, each.host].includes(name!));
    const releases = services[0]?.releases ?? fail(1, `release: there is no service ${name}`);
    if (tag === undefined) return ok(lines(releases));
    if (!releases.includes(tag)) fail(1, `release: ${name} has no release ${tag}, only ${releases.join(', ')}`);
    for (const service of services) platform.deploy(service, tag);
    yield sleep(SECOND);
    return ok(`deploying ${name} ${tag}\n`);
  },
);
