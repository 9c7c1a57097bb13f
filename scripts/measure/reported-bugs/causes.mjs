// Compares a run with the `cause` of a row in table.mjs.
import { built } from './built.mjs';

const { headline } = await built('commands/explore/seeds');

export function factsOf({ result: { findings, plan, faultsFired }, subject }) {
  return {
    failure: findings.map(headline).join('\n'),
    faults: plan.faults.flatMap(({ label, kind }) => (faultsFired.includes(label) ? kind : [])).join(' '),
    logs: subject.servers.map((host) => subject.evidence.logs(host).join('\n')),
  };
}

export function matches({ cause: { failure = /^/, faults = /^/, log = /^/, allLogs = () => true } }, facts) {
  const isLogged = facts.logs.some((each) => log.test(each)) && allLogs(facts.logs);
  return failure.test(facts.failure) && faults.test(facts.faults) && isLogged;
}
