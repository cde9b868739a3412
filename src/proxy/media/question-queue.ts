/** The most questions that are open at once, so that their replies fit the socket's receive buffer. */
const AT_ONCE = 20;

/** Asks a relay, and calls `done` once. */
type Question = (done: () => void) => void;

/** Paces the questions to relays about many calls. */
export class QuestionQueue {
  readonly #due: Question[] = [];
  #open = 0;
  #isAsking = false;

  add(question: Question): void {
    this.#due.push(question);
    this.#next();
  }

  /** A question may be answered at once, so this is a loop instead of a recursion. */
  #next(): void {
    if (this.#isAsking) return;
    this.#isAsking = true;
    while (this.#open < AT_ONCE && this.#due.length > 0) {
      this.#open++;
      this.#due.shift()?.(() => {
        this.#open--;
        this.#next();
      });
    }
    this.#isAsking = false;
  }
}
