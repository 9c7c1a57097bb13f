import type { Context } from 'node:vm';
import type { Sources } from '../sources.ts';
import type { Image } from './image.ts';
import { foldersFrom, memo } from './project.ts';

const searched = memo((folder) => foldersFrom(folder).map((each) => `${each.replace(/\/$/, '')}/node_modules`));

/** A realm keeps the function of each file for all its lives, and with it what V8 has learnt about that code. */
export function sourcesIn(context: Context, { project, translated }: Image): Sources {
  const opened = memo((path) =>
    memo((text): ReturnType<Sources['open']> => {
      const made = translated(path, text);
      if ('code' in made) return made;
      const { how, imports, awaits, isRewritten } = made;
      try {
        return made.script.runInContext(context, { displayErrors: false });
      } catch (body) {
        return { how, imports, awaits, isRewritten, body: body as () => unknown };
      }
    }),
  );
  return {
    resolve: (request, folder, how) => project.resolvers[how](folder)(request),
    searched,
    text: project.text,
    open: (path, text) => opened(path)(text),
  };
}
