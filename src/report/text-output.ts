/**
 * What a text is: `plain` may hold anything from files and commands, of which nothing may give orders to a terminal or a CI service;
 * `painted` has the colours of `painter` beside; a `document` is for a program, and only its secrets are changed.
 */
export type TextKind = 'plain' | 'painted' | 'document';

/** Where a command writes; handed in so that tests can listen. */
export interface TextOutput {
  /** Whether stderr is a terminal that somebody watches, and no log. */
  readonly terminal?: boolean;
  stdout(text: string, kind?: TextKind): void;
  stderr(text: string): void;
}
