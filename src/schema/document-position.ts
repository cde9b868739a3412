import type { Problem, ProblemCode } from './problem.ts';

/** A position in a document, and the problems found in the document so far. */
export class DocumentPosition {
  readonly path: string;
  readonly problems: Problem[];
  /** Unknown keys are ignored: a newer version may have written them. */
  readonly ignoresUnknownKeys: boolean;

  constructor(path = '', problems: Problem[] = [], ignoresUnknownKeys = false) {
    this.path = path;
    this.problems = problems;
    this.ignoresUnknownKeys = ignoresUnknownKeys;
  }

  key(name: string): DocumentPosition {
    return new DocumentPosition(
      this.path === '' ? name : `${this.path}.${name}`,
      this.problems,
      this.ignoresUnknownKeys,
    );
  }

  index(position: number): DocumentPosition {
    return new DocumentPosition(`${this.path}[${position}]`, this.problems, this.ignoresUnknownKeys);
  }

  /** Whether this value or one inside it has a problem. */
  hasProblem(): boolean {
    return this.problems.some(
      ({ path }) =>
        path === this.path || path.startsWith(`${this.path}.`) || path.startsWith(`${this.path}[`),
    );
  }

  problem(code: ProblemCode, message: string): void {
    this.problems.push({ path: this.path, code, message });
  }
}
