/** What it means when a property fails that judges every system. Each system has the sentences of its own. */
export const MEANINGS: Readonly<Record<string, string>> = {
  'INV-RECOVERS': 'the cluster did not recover within its bound after the faults had stopped',
  'INV-ALERT-FIRES': 'an alert that has to notice this incident did not fire in time',
  'INV-ALERT-CLEARS': 'an alert still fires at the end, or was cleared by something other than its condition',
  'INV-NO-FALSE-ALERT': 'an alert fired that has nothing to do with this incident',
  'INV-STEP-AS-EXPECTED': 'a step of the runbook had another exit code or output than the scenario expects',
  'INV-GATES-MET': 'an acknowledgement, update or escalation came later than its deadline, or not at all',
  'INV-NO-EXCEPTION': 'a process crashed, or exited when it should not have',
  'INV-ALWAYS': 'a condition that must always hold is false',
  'INV-CHECK': 'a built-in check found that a service does not recover after the faults have ended',
  'INV-NO-RACE': 'two requests at once end in a way in which they never end one after the other',
  'INV-ALL-OR-NOTHING': 'an interrupted request stays half done, even after the client has retried it',
  'INV-WORKLOAD': 'the answers to the operations of a workload contradict each other',
  'INV-WRITE-NEEDS-QUORUM': 'a write was acknowledged while no majority of the nodes could reach each other',
  'INV-QUORUM-SERVES': 'a healthy quorum acknowledged no write for longer than the config tolerates',
  'INV-AT-END': 'the check at the end of the run found something wrong',
};
