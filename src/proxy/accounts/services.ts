import type { AdmissionServices } from '../admission/services.ts';
import type { AskingServices } from '../asking/services.ts';
import type { Core } from '../calls/core.ts';
import { AccountChooser } from './account-chooser.ts';
import { BindingSearch } from './binding-search.ts';
import { Logins } from './logins.ts';
import { Nonces } from './nonces.ts';
import { Registrar } from './registrar.ts';
import { UsedAnswers } from './used-answers.ts';

/** Endpoints with a user name and password: their logins and bindings. Its `chooser` takes the place of the given one. */
export interface AccountServices extends AskingServices {
  readonly logins: Logins;
  readonly registrar: Registrar;
}

export function buildAccounts(given: Core & AdmissionServices & AskingServices): AccountServices {
  const { chooser, phones, runtime, tokens } = given;
  return {
    chooser: new AccountChooser(chooser, phones, new BindingSearch(given)),
    logins: new Logins({
      ...given,
      nonces: new Nonces(runtime, tokens),
      usedAnswers: new UsedAnswers(given),
    }),
    registrar: new Registrar(given),
  };
}
