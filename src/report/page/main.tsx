import { render } from 'preact';
import type { PageModel } from '../overview.ts';
import { App } from './app.tsx';

/** Gzip as base64 in an element that no parser reads: nothing in a report can become markup. */
async function readModel(): Promise<PageModel> {
  const packed = Uint8Array.from(atob(document.getElementById('report')!.textContent!), (char) => char.charCodeAt(0));
  const unpacked = new Blob([packed]).stream().pipeThrough(new DecompressionStream('gzip'));
  return (await new Response(unpacked).json()) as PageModel;
}

async function start(): Promise<void> {
  const root = document.getElementById('page')!;
  try {
    const model = await readModel();
    document.title = `${model.verdict?.heading ?? model.title} · firedrill`;
    // A bundle has one run, and whoever opens it wants to see that run.
    if (model.kind === 'bundle' && location.hash === '' && model.problems.length === 0)
      history.replaceState(null, '', `#/failure/${model.shown === null ? 1 : 0}`);
    if (model.kind === 'run' && location.hash === '' && model.totals.runs === 1 && model.incidents && !model.drills)
      history.replaceState(null, '', '#/incident/1');
    root.replaceChildren();
    render(<App model={model} />, root);
    root.dataset['ready'] = 'yes';
  } catch (error) {
    root.textContent = `This browser cannot show the report: ${String(error)}`;
  }
}

void start();
