import { useEffect, useState } from 'preact/hooks';
import { durationText } from '../clients/duration.ts';
import type { ReportDetail, ReportModel, ReportSignature } from '../model.ts';
import type { ListedFailure } from '../overview.ts';
import { Comparison } from './comparison.tsx';
import { type Chosen, cursorOf, failedUsOf, instantOf } from './cursor.ts';
import { Events } from './events.tsx';
import { Facts, RoundFaults } from './failures.tsx';
import { History } from './history.tsx';
import { isForPage } from './keys.ts';
import { Commands, Logs, States } from './logs.tsx';
import { LogsAround } from './logs-around.tsx';
import { Output } from './output.tsx';
import { Figures, Section, ShellLine, Verdict, WithCode } from './parts.tsx';
import { Source } from './source.tsx';
import { SpaceTime } from './space-time.tsx';
import { Steps } from './steps.tsx';
import { Timeline } from './timeline.tsx';
import { Transactions } from './transactions.tsx';
import { countOf, grouped } from './words.ts';

interface DetailProps {
  readonly detail: ReportDetail | null;
  readonly signature: ReportSignature | undefined;
  readonly failure: ListedFailure | undefined;
  readonly kind: ReportModel['kind'];
  /** The scenario of the run, in words. */
  readonly title: string;
  readonly chosen: Chosen;
  readonly onChoose: (chosen: Chosen) => void;
}

/** One run in full: its failure, what led to it, and everything around it. */
export function Detail({ detail, ...rest }: DetailProps) {
  return detail === null ? <WithoutDetail {...rest} /> : <Shown detail={detail} {...rest} />;
}

function WithoutDetail({ signature, kind }: Pick<DetailProps, 'signature' | 'kind'>) {
  if (signature === undefined) return <p>This report has no such failure.</p>;
  return (
    <Section title={signature.signature}>
      <p>{signature.meaning}</p>
      <p class="quiet">
        This report has no detail of it:{' '}
        {kind !== 'run'
          ? 'only the worst failures are shown in full.'
          : signature.bundle === null
            ? 'a run document holds no plans. Make a bundle with run --bundle, and report that.'
            : `a run document holds no plans. Report its bundle, ${signature.bundle}.`}
      </p>
      {signature.replay === null ? null : <ShellLine line={signature.replay} />}
    </Section>
  );
}

interface ShownProps extends Pick<DetailProps, 'signature' | 'failure' | 'chosen' | 'onChoose'> {
  readonly detail: ReportDetail;
}

function Shown({ detail, signature, failure, title, chosen, onChoose }: ShownProps & Pick<DetailProps, 'title'>) {
  const { explanation, run } = detail;
  const panels = <Panels {...{ detail, chosen, onChoose }} />;
  if (explanation === undefined) {
    return (
      <>
        <Head {...{ detail, signature, title }} />
        {panels}
      </>
    );
  }
  return (
    <>
      {detail.otherBuild === undefined ? null : <p class="other-build">{detail.otherBuild}</p>}
      <h2 class="headline">{failure?.symptom ?? explanation.headline}</h2>
      {failure && explanation.brief && <Facts failure={failure} />}
      <p>
        <Verdict verdict={run.verdict} expected={run.expected} />{' '}
        <span class="quiet">
          <WithCode text={explanation.notes.join(' ')} />
        </span>
      </p>
      <p>
        <ShellLine line={signature?.replay ?? run.replay} />
      </p>
      <div class="explained">
        <div class="spine">
          <Steps
            explanation={explanation}
            lines={failure?.stepLines}
            current={cursorOf(detail, chosen).step}
            onChoose={(step) => onChoose({ step, event: -1 })}
          />
          <p class="quiet">
            Choose a step, or press <kbd>p</kbd> and <kbd>n</kbd>: all panels follow.
          </p>
          <RoundFaults faults={failure?.faults} />
        </div>
        <div class="panels">
          {panels}
          <Head {...{ detail, signature, title }} />
        </div>
      </div>
    </>
  );
}

/** `j` and `k` move through the events, so they first bring those into sight. */
function onEventKey(show: () => void): () => void {
  const pressed = (event: KeyboardEvent) => (event.key === 'j' || event.key === 'k') && isForPage(event) && show();
  addEventListener('keydown', pressed);
  return () => removeEventListener('keydown', pressed);
}

/** A panel that has nothing to show for this system or this run is left out. */
function Panels({ detail, chosen, onChoose }: Omit<ShownProps, 'signature' | 'failure'>) {
  const { trace, logs, commands, explanation, output, history } = detail;
  const [wantsTrace, setWantsTrace] = useState<boolean>();
  const showsTrace = output === undefined || (wantsTrace ?? chosen.event >= 0);
  const cursor = cursorOf(detail, chosen);
  const onEvent = (event: number) => onChoose({ event, step: -1 });
  const onStep = (step: number) => onChoose({ step, event: -1 });
  const isAfterFault = instantOf(trace, cursor).past.some(({ kind }) => ['fault', 'crash', 'start'].includes(kind));
  useEffect(() => (showsTrace ? undefined : onEventKey(() => setWantsTrace(true))), [showsTrace]);
  return (
    <>
      {explanation?.brief?.logs && <LogsAround logs={explanation.brief.logs} />}
      {explanation?.brief?.objects && (
        <Section title="The history of the objects">
          <pre class="scroll">{explanation.brief.objects.join('\n')}</pre>
        </Section>
      )}
      {history === undefined ? null : <History {...{ detail, history, cursor, onStep }} />}
      {explanation?.comparison === undefined ? null : (
        <Comparison
          comparison={explanation.comparison}
          steps={explanation.steps}
          current={cursor.step}
          onChoose={onStep}
        />
      )}
      {trace.spans.length === 0 && explanation === undefined ? null : (
        <Section title="Timeline">
          <Timeline detail={detail} cursor={cursor} onStep={onStep} />
        </Section>
      )}
      <Source detail={detail} cursor={cursor} />
      <Transactions detail={detail} cursor={cursor} onChoose={onEvent} />
      {output === undefined ? null : (
        <Section title="Output of the nodes">
          <Output lines={output} atUs={cursor.atUs} isAfterFault={isAfterFault} />
          <label>
            <input type="checkbox" checked={showsTrace} onChange={() => setWantsTrace(!showsTrace)} /> show packets and
            all other events
          </label>
        </Section>
      )}
      {showsTrace ? <Trace {...{ detail, chosen, onChoose }} /> : <States {...{ trace, cursor }} />}
      {logs.rows.length === 0 ? null : (
        <Section title="Logs side by side">
          <Logs detail={detail} />
        </Section>
      )}
      {commands.length === 0 ? null : (
        <Section title="The operator's commands">
          <Commands commands={commands} />
        </Section>
      )}
    </>
  );
}

function Trace({ detail, chosen, onChoose }: Omit<ShownProps, 'signature' | 'failure'>) {
  const { trace, explanation } = detail;
  const cursor = cursorOf(detail, chosen);
  const onEvent = (event: number) => onChoose({ event, step: -1 });
  return (
    <>
      <Section title="Events">
        <Events detail={detail} step={explanation?.steps[chosen.step - 1]} chosen={cursor.event} onChoose={onEvent} />
        <p class="quiet">
          {countOf(trace.records.length, 'record')}; {grouped(detail.recordsBefore)} before and{' '}
          {grouped(detail.recordsAfter)} after are left out. Trace hash <code>{detail.run.traceHash}</code>
        </p>
      </Section>
      <States {...{ trace, cursor }} />
      {trace.messages.length === 0 ? null : (
        <Section title="Messages">
          <SpaceTime
            detail={detail}
            failedUs={failedUsOf(detail)}
            chosen={cursor.event}
            step={chosen.step}
            onChoose={onEvent}
          />
        </Section>
      )}
    </>
  );
}

function Head({ detail, signature, title }: Pick<DetailProps, 'signature' | 'title'> & { detail: ReportDetail }) {
  const { run } = detail;
  return (
    <Section title={signature?.signature ?? title}>
      {signature === undefined ? null : <p>{signature.meaning}</p>}
      <Figures
        rows={[
          ['run', title],
          run.derived === undefined ? ['seed', String(run.seed)] : ['derived run', run.derived],
          ['events', grouped(run.events)],
          ['simulated time', durationText(run.virtualUs)],
        ]}
      />
      <p>
        <Verdict verdict={run.verdict} expected={run.expected} />{' '}
        {run.explanation === signature?.meaning ? '' : run.explanation}
      </p>
      <Findings findings={detail.findings} />
      {detail.explanation === undefined && (
        <p>
          <ShellLine line={signature?.replay ?? run.replay} />
        </p>
      )}
      {signature?.shrink == null ? null : (
        <p>
          <ShellLine line={signature.shrink} />
        </p>
      )}
    </Section>
  );
}

/** Findings that are seen at once; a run may have hundreds that follow from the first ones. */
const FINDINGS_FIRST = 5;

function Findings({ findings }: { findings: ReportDetail['findings'] }) {
  const lines = findings.map((finding, place) => <li key={place}>{finding.text}</li>);
  if (lines.length === 0) return null;
  return (
    <>
      <ul>{lines.slice(0, FINDINGS_FIRST)}</ul>
      {lines.length > FINDINGS_FIRST ? (
        <details>
          <summary>{countOf(lines.length - FINDINGS_FIRST, 'more finding')}</summary>
          <ul>{lines.slice(FINDINGS_FIRST)}</ul>
        </details>
      ) : null}
    </>
  );
}
