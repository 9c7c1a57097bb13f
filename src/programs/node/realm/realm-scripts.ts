import { withPrismaStandIn } from '../loading/prisma.ts';
import { throwingResult } from '../loading/script-result.ts';
import { surroundingsIn } from '../loading/surroundings.ts';
import type { Scripts } from '../sources.ts';
import type { Image } from './image.ts';

export function scriptsOf({ project, code }: Image): Scripts {
  return {
    throwingResult,
    around(script, line, column) {
      const text = project.text(script);
      const made = text === undefined ? null : code.translated(script, withPrismaStandIn(text));
      return surroundingsIn(made === null || 'code' in made ? null : made, line, column);
    },
  };
}
