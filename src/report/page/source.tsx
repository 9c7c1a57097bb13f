import type { ReportDetail } from '../model.ts';
import type { Cursor } from './cursor.ts';
import { Section } from './parts.tsx';

/** The lines of the user's code at the current step, or at the last step before it that has any. */
export function Source({ detail: { excerpts = [] }, cursor }: { detail: ReportDetail; cursor: Cursor }) {
  const excerpt = excerpts.findLast(({ step }) => step <= cursor.step) ?? excerpts[0];
  if (excerpt === undefined) return null;
  const { step, file, line, firstLine, lines } = excerpt;
  return (
    <Section title={`${file}:${line}, at step ${step}`}>
      <div class="code">
        {lines.map((text, index) => (
          <div key={index} class={firstLine + index === line ? 'here' : ''}>
            <span class="line-number">{firstLine + index}</span>
            {text}
          </div>
        ))}
      </div>
    </Section>
  );
}
