import { SECOND } from '../../sim/time.ts';
import { failed, type OperatorCommand, ok } from './command.ts';
import { type CommandUsage, command } from './flags.ts';
import type { PeopleAct, PeopleLog } from './people-log.ts';

/** A fleet that people look after. */
export interface Staffed {
  readonly people: PeopleLog;
  /** Ends the fault of this label; false when there is none. */
  mend(label: string): boolean;
}

type Command = OperatorCommand<Staffed>;

/** An act that is recorded with its time and has no other effect; `about` names the flag or argument it concerns. */
function recorded(usage: CommandUsage, act: PeopleAct, about: string, text: string): Command {
  return command<Staffed>(usage, (flags, ctx) => {
    const words = flags.positionals.join(' ');
    const subject = about === '' ? words : (flags.text(about) as string);
    ctx.fleet.people.add(act, subject, flags.text(text) ?? words);
    return ok(`${act} recorded: ${subject}\n`);
  });
}

function flag(name: string, help: string, required: boolean) {
  return { name, kind: 'text', help, required } as const;
}

const ESCALATE: CommandUsage = {
  command: 'escalate',
  about: 'Calls a role of the escalation table and records when.',
  flags: [flag('to', 'role: CTO, Compliance Officer, engineering, network operations, ...', true)],
  operands: '[WORDS...]',
};

const APPROVE: CommandUsage = {
  command: 'approve',
  about: 'Records an approval by a named person: data-loss, rejoin.',
  flags: [flag('what', 'data-loss or rejoin', true), flag('by', 'who takes the responsibility', true)],
};

const TICKET: CommandUsage = {
  command: 'open-ticket',
  about: 'Opens an incident ticket; the words and files behind it are its contents.',
  flags: [flag('title', 'what happened', true)],
  operands: '[CONTENTS...]',
};

const UPDATE: CommandUsage = {
  command: 'post-update',
  about: 'Posts a message in a channel.',
  flags: [flag('channel', '#incidents', true)],
  operands: 'WORDS...',
};

const STATUS_PAGE: CommandUsage = {
  command: 'set-status-page',
  about: 'Sets the public status page, for example to "Major Outage".',
  operands: 'STATE...',
};

const ACK: CommandUsage = {
  command: 'ack-alert',
  about: 'Acknowledges an alert.',
  operands: 'ALERT',
};

const DECIDE: CommandUsage = {
  command: 'decide',
  about: 'Records which branch of a procedure was taken.',
  operands: 'BRANCH...',
};

const MEND: CommandUsage = {
  command: 'mend',
  about: 'People mend what a fault broke (network operations, data centre): ends the fault with this label now.',
  operands: 'FAULT-LABEL',
};

const mend = command<Staffed>(MEND, function* (flags, ctx) {
  const label = flags.positionals[0] as string;
  yield { kind: 'sleep', us: SECOND };
  if (!ctx.fleet.mend(label)) return failed(1, `mend: no fault ${label} that people could mend is active\n`);
  ctx.fleet.people.add('mend', label, '');
  return ok(`mended: ${label}\n`);
});

/** What people do besides typing commands, as commands of their own so that a step can say it. */
export const PEOPLE: readonly (readonly [string, Command])[] = [
  ['ack-alert', recorded(ACK, 'ack-alert', '', '')],
  ['approve', recorded(APPROVE, 'approve', 'what', 'by')],
  ['decide', recorded(DECIDE, 'decide', '', '')],
  ['escalate', recorded(ESCALATE, 'escalate', 'to', '')],
  ['mend', mend],
  ['open-ticket', recorded(TICKET, 'open-ticket', 'title', '')],
  ['post-update', recorded(UPDATE, 'post-update', 'channel', '')],
  ['set-status-page', recorded(STATUS_PAGE, 'set-status-page', '', '')],
];
