import type { Sample } from './labels.ts';
import { PromqlError } from './promql/ast.ts';
import { type CompiledExpr, compilePromql } from './promql/compile.ts';
import type { EvalContext } from './promql/selectors.ts';
import { TemplateError } from './template/values.ts';

/** The queries that templates have asked, compiled once each: their texts hold labels, so they show only when asked. */
export class QueryCache {
  private readonly compiled = new Map<string, CompiledExpr>();

  /** Throws `TemplateError` for text that is no query, or one whose evaluation fails. */
  run(text: string, context: EvalContext): readonly Sample[] {
    try {
      let expr = this.compiled.get(text);
      if (expr === undefined) this.compiled.set(text, (expr = compilePromql(text)));
      return expr.evaluate(context);
    } catch (error) {
      if (!(error instanceof PromqlError)) throw error;
      throw new TemplateError(`error calling query: ${error.message}`);
    }
  }
}
