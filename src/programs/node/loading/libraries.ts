import { createRequire } from 'node:module';
import type * as argon2 from '@noble/hashes/argon2.js';
import type * as acorn from 'acorn';
import type * as bcryptjs from 'bcryptjs';
import type * as lexer from 'cjs-module-lexer';
import type * as esbuild from 'esbuild';
import type * as resolver from 'oxc-resolver';
import type * as transform from 'oxc-transform';
import { memo } from '../../../sim/memo.ts';

interface Libraries {
  '@noble/hashes/argon2.js': typeof argon2;
  acorn: typeof acorn;
  bcryptjs: typeof bcryptjs;
  'cjs-module-lexer': typeof lexer;
  esbuild: typeof esbuild;
  'oxc-resolver': typeof resolver;
  'oxc-transform': typeof transform;
}

/** Loads a library when it is first needed, which is in the middle of a synchronous run. Most programs need only a few. */
export const library = memo(createRequire(import.meta.url)) as <Name extends keyof Libraries>(
  name: Name,
) => Libraries[Name];
