/** A message that an `smtp()` host has accepted, whether or not its sender has learnt that. */
export interface Mail {
  /** The addresses of the envelope. `to` includes those of Cc and Bcc. */
  readonly from: string;
  readonly to: readonly string[];
  readonly subject: string;
  /** The decoded bodies. `text` is the HTML without its tags if the message has no plain text. */
  readonly text: string;
  readonly html: string;
  /** The URLs in the bodies, each once, in order. */
  readonly links: readonly MailLink[];
  /** The numbers of four to ten digits in the text, outside links. */
  readonly codes: readonly string[];
  /** The whole message as it was sent. */
  readonly raw: string;
  /** The host that sent it, and the true time at which it was accepted. */
  readonly client: string;
  readonly atUs: number;
}

/** A URL in a mail, in parts, so that a journey can take a token from it. */
export interface MailLink {
  readonly url: string;
  readonly path: string;
  /** The parts of the path. A fragment such as `#/reset/TOKEN` counts as a part of the path and the query. */
  readonly segments: readonly string[];
  readonly query: Readonly<Record<string, string>>;
}
