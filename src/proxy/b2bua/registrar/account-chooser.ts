import type { SipMessage } from '../../../sip/index.ts';
import type { Accounts } from '../../base/accounts/accounts.ts';
import type { Binding } from '../../routing/location/binding.ts';
import type { BindingSearch } from '../../routing/location/binding-search.ts';
import type { Phones } from '../../routing/location/phones.ts';
import { calledAccount } from '../../routing/account-targets.ts';
import type { Route } from '../../routing/routes/routes.ts';
import type {
  FailingService,
  StopChoice,
  TargetChoice,
  TargetChooser,
} from '../../routing/routes/target-chooser.ts';
import type { Flow } from '../../transport/flow.ts';

export interface AccountChooserParts {
  readonly accounts: Accounts;
  readonly phones: Phones;
}

/** Adds the bindings of accounts to the targets that another chooser has chosen. */
export class AccountChooser implements TargetChooser {
  readonly #first: TargetChooser;
  readonly #parts: AccountChooserParts;
  readonly #search: BindingSearch;

  constructor(first: TargetChooser, parts: AccountChooserParts, search: BindingSearch) {
    this.#first = first;
    this.#parts = parts;
    this.#search = search;
  }

  get failing(): readonly FailingService[] {
    return this.#first.failing;
  }

  choose(
    route: Route,
    request: SipMessage,
    flow: Flow,
    use: (choice: TargetChoice) => void,
  ): StopChoice | undefined {
    return this.#first.choose(route, request, flow, (choice) => {
      if (choice.kind === 'refusal' || !leadsToAccount(choice.route)) use(choice);
      else
        this.#complete(choice.route, request, (completed) => {
          use({ kind: 'route', route: completed });
        });
    });
  }

  #complete(route: Route, request: SipMessage, use: (route: Route) => void): void {
    const account = calledAccount(route, request, this.#parts.accounts);
    const goOn = (bindings: readonly Binding[]): void => {
      const withNext = (next?: Route): void => {
        use({ ...route, bindings, next });
      };
      if (route.next) this.#complete(route.next, request, withNext);
      else withNext();
    };
    if (account === undefined) goOn([]);
    else
      this.#search.find(account, (found) => {
        this.#parts.phones.reachAll(found, goOn);
      });
  }
}

function leadsToAccount({ account, next }: Route): boolean {
  return account !== undefined || (next !== undefined && leadsToAccount(next));
}
