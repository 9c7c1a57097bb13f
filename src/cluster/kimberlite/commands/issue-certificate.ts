import { certificateText } from '../../../platform/host/certificate.ts';
import { failed, ok } from '../../../platform/host/command.ts';
import { type CommandUsage, command } from '../../../platform/host/flags.ts';
import { SECOND, type Us } from '../../../sim/time.ts';
import type { KimberliteFleet } from '../fleet/fleet.ts';

const ISSUE: CommandUsage = {
  command: 'issue-certificate',
  about:
    "The people who keep the cluster's authority sign a certificate for a host, valid from now on, and put it into its /etc/kimberlite/server.crt. A running server keeps the one that it started with.",
  operands: 'HOST',
};

/** How long signing takes; our own round figure. */
const SIGN_US: Us = 20 * SECOND;

/** `issue-certificate HOST`. */
export const issueCertificate = command<KimberliteFleet>(ISSUE, function* (flags, ctx) {
  const name = flags.positionals[0] as string;
  const { fleet } = ctx;
  const { enrolment } = fleet.cluster;
  const machine = fleet.machineOf(name, ctx.onHost);
  if (enrolment === null || machine === null || !fleet.hasService(machine)) {
    return failed(1, `${ISSUE.command}: ${name} is no host that the authority signs for\n`);
  }
  yield { kind: 'sleep', us: SIGN_US };
  enrolment.writeCertificate(machine.id, certificateText(enrolment.issue(machine.id)));
  fleet.people.add('mend', `certificate of ${machine.name}`, 'signed');
  return ok(`signed for ${machine.name}: /etc/kimberlite/server.crt\n`);
});
