/** The code of the error that a program gets for something that is not simulated. */
export const NOT_SIMULATED = 'ERR_NOT_SIMULATED';

/** Ends the text of a module that waits for its imports, after it has defined its exports. */
export const GATED = '\n// gated';
export type How = 'require' | 'import';
export type Failure = { readonly code: string; readonly message: string };

/** What a compiled file needs of the loader. */
export interface Form {
  readonly how: How;
  readonly imports: readonly string[];
  readonly awaits: boolean;
  readonly isRewritten: boolean;
}

/** The files of a program, by their virtual paths. Answers do not depend on what was asked before. */
export interface Sources {
  resolve(request: string, folder: string, how: How): string | Failure;
  searched(folder: string): readonly string[];
  text(path: string): string | undefined;
  open(path: string, text: string): (Form & { readonly body: (...args: unknown[]) => unknown }) | Failure;
}
