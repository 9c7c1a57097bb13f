import { durationText } from '../clients/duration.ts';
import type { IncidentEvent } from '../incident-model.ts';
import type { ReportIncident } from '../model.ts';
import type { PageModel } from '../overview.ts';
import { Lines } from './exercised.tsx';
import { FailureCard } from './failures.tsx';
import { IncidentChart } from './incident-chart.tsx';
import { groupName } from './names.ts';
import { Figures, Section, ShellLine, Table, Verdict } from './parts.tsx';
import { addressOf } from './route.ts';
import { clockOf, countOf, sentenceOf } from './words.ts';

const nameOf = (model: PageModel, { run }: ReportIncident): string => `${groupName(model, run)}, seed ${run.seed}`;

/** The runs of scenarios that the report has in full, or those of one scenario. */
export function Incidents({ model, scenario }: { model: PageModel; scenario?: string }) {
  const { incidents = [], groups } = model;
  const isAsked = (each: { scenario: string }): boolean => (scenario ?? each.scenario) === each.scenario;
  const listed = incidents.filter(({ run }) => isAsked(run));
  const made = groups.filter((group) => isAsked(group) && group.variant !== 'swarm');
  const count = made.reduce((sum, { runs }) => sum + runs, 0);
  if (listed.length === 0) return null;
  return (
    <Section title="What happened in each run">
      {count > listed.length && (
        <p class="quiet">
          {listed.length} of {countOf(count, 'run')}: for each variant, those that did not end as expected, and then
          those with the slowest recovery.
        </p>
      )}
      <Table heads={['run', 'verdict', 'recovery']}>
        {listed.map((incident) => (
          <tr key={incident.run.id}>
            <td>
              <a href={addressOf({ view: 'incident', number: incidents.indexOf(incident) + 1 })}>
                {nameOf(model, incident)}
              </a>
            </td>
            <td>
              <Verdict {...incident.run} />
            </td>
            <td>{incident.recovery}</td>
          </tr>
        ))}
      </Table>
    </Section>
  );
}

/** One run of a scenario: its faults, alerts, commands and recovery on one timeline. They count from 1. */
export function Incident({ model, number, event }: { model: PageModel; number: number; event?: number | undefined }) {
  const incident = model.incidents?.[number - 1];
  if (incident === undefined) return <p>This report has no such run.</p>;
  const { run, recovery, outageUs, shown, notes } = incident;
  const page = model.scenarios.find((each) => each.page.id === run.scenario)?.page;
  const title = run.variant === 'literal' ? page?.wrong?.title : page?.title;
  const hasPassed = run.verdict === 'passed';
  const failure = model.signatures.findIndex(({ detail }) => detail?.run.id === run.id) + 1;
  const outage = outageUs === undefined ? [] : [['longest time without service', durationText(outageUs)] as const];
  const times = [['recovery', recovery] as const, ...outage];
  return (
    <>
      <Section title={`${sentenceOf(groupName(model, run))}${title ? `: ${title}` : ''}`}>
        <p>
          <Verdict {...run} /> {failure === 0 && run.explanation} <span class="quiet">(seed {run.seed})</span>{' '}
          {page && <a href={addressOf({ view: 'scenario', id: page.id })}>The scenario's script</a>}
        </p>
        {failure > 0 && <FailureCard model={model} number={failure} />}
        {hasPassed ? (
          <Figures rows={times} />
        ) : (
          <p class="quiet">{times.map((pair) => `${sentenceOf(pair.join(': '))}.`).join(' ')}</p>
        )}
        <p class="quiet">
          A system has recovered when it is healthy again, with all the members and copies that it should have. It may
          answer its clients long before that.
        </p>
        {failure === 0 && <ShellLine line={run.replay} />}
      </Section>
      <Section title="What happened">
        <IncidentChart incident={incident} number={number} />
        <Course incident={incident} chosen={event} />
      </Section>
      <Section title="What this run showed">
        <Lines lines={hasPassed ? shown : ['It did not pass, so it does not show that the procedure works.']} />
      </Section>
      {notes.length > 0 && (
        <Section title={hasPassed ? 'What the pass rests on' : 'Notes'}>
          <Lines lines={notes} />
        </Section>
      )}
    </>
  );
}

function Course({ incident: { events, commands }, chosen }: { incident: ReportIncident; chosen: number | undefined }) {
  const has = (isMeant: (event: IncidentEvent) => boolean): boolean => events.some(isMeant);
  return (
    <>
      <p class="quiet">
        Times are simulated minutes and seconds from the start of the run.
        {has(({ kind }) => kind === 'fault') ? '' : ' No fault took effect.'}
        {has(({ kind }) => kind === 'alert') ? '' : ' No alert fired.'}
        {commands.length > 0 ? '' : ' No operator typed anything.'}
      </p>
      <ol class="course">
        {events.map(({ atUs, kind, text, details = [], command }, place) => (
          <li key={place} data-kind={kind} aria-current={place === chosen ? 'true' : undefined}>
            <span class="clock">{clockOf(atUs)}</span>
            <b>{kind}</b>
            <div>
              {commands[command ?? -1] ? <Command command={commands[command!]!} /> : text}
              {details.map((line) => (
                <div key={line} class="quiet">
                  {line}
                </div>
              ))}
            </div>
          </li>
        ))}
      </ol>
    </>
  );
}

function Command({ command }: { command: ReportIncident['commands'][number] }) {
  const { step, on, script, startedUs, endedUs, code, stdout, stderr, asExpected } = command;
  return (
    <>
      {step}{' '}
      <span class="quiet">
        {endedUs > startedUs ? `took ${durationText(endedUs - startedUs)}` : 'ended at once'}, exit code {code}
      </span>{' '}
      {asExpected ? null : <b class="bad">✗ not what the scenario expects</b>}
      <pre>
        {on}$ {script.trimEnd()}
      </pre>
      {stdout + stderr === '' ? null : <pre class="output">{stdout + stderr}</pre>}
    </>
  );
}
