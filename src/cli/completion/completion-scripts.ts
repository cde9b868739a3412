import { UsageError } from '../../runtime/usage-error.ts';
import type { ConsoleOutput } from '../console-context.ts';

const BASH = `_rehome() {
  local word
  COMPREPLY=()
  while IFS=$'\\t' read -r word _; do
    case $word in
      :0) compopt -o default ;;
      :*) ;;
      *) COMPREPLY+=("$word") ;;
    esac
  done < <(rehome __complete "\${COMP_WORDS[@]:1:COMP_CWORD}" 2>/dev/null)
}
complete -F _rehome rehome
`;

const ZSH = `#compdef rehome
_rehome() {
  local -a lines words_and_help
  lines=("\${(@f)$(rehome __complete "\${(@)words[2,CURRENT]}" 2>/dev/null)}")
  if [[ $lines[-1] == :0 ]]; then
    _files
  else
    words_and_help=("\${(@)\${(@)lines[1,-2]//:/\\\\:}/$'\\t'/:}")
    _describe rehome words_and_help
  fi
}
compdef _rehome rehome
`;

const FISH = `function __rehome_complete
    set -l lines (rehome __complete (commandline -opc)[2..] (commandline -ct) 2>/dev/null)
    if test "$lines[-1]" = :0
        __fish_complete_path (commandline -ct)
    else
        string match -v -- ':*' $lines
    end
end
complete -c rehome -f -a '(__rehome_complete)'
`;

const SCRIPTS: Readonly<Record<string, string>> = { bash: BASH, zsh: ZSH, fish: FISH };

/** `rehome completion`: prints a script by which a shell asks `rehome __complete`. Throws UsageError. */
export function printCompletionScript(shell: string, { stdout }: ConsoleOutput): number {
  const script = Object.hasOwn(SCRIPTS, shell) ? SCRIPTS[shell] : undefined;
  if (script === undefined)
    throw new UsageError(`SHELL must be one of ${Object.keys(SCRIPTS).join(', ')}, not ${shell}`);
  stdout.write(script);
  return 0;
}
