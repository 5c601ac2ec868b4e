#include "ctl/cli/completion_scripts.h"

#include <array>
#include <string_view>
#include <utility>

#include "foundation/base/replace.h"

namespace quorate::ctl::cli {
namespace {

constexpr std::string_view kProgram = "PROGRAM";  // stands for the program's name in the scripts

// bash replaces only what follows the last "=" or ":", and so the answers have no "--flag=".
constexpr std::string_view kBash = R"bash(# bash completion for PROGRAM
_PROGRAM_complete() {
  local line=${COMP_LINE:0:COMP_POINT} answer
  local -a typed
  read -ra typed <<<"$line"
  if [[ $line == *[[:space:]] ]]; then typed+=(""); fi
  COMPREPLY=()
  while IFS= read -r answer; do
    case $answer in
      :0) if ((${#COMPREPLY[@]} == 0)); then compopt -o default 2>/dev/null; fi ;;
      :*) ;;
      *) COMPREPLY+=("$answer") ;;
    esac
  done < <("${1/#\~/$HOME}" __completeNoDesc "${typed[@]:1}" 2>/dev/null)
}
complete -F _PROGRAM_complete PROGRAM
)bash";

// Read from a folder in $fpath, the whole file is the function, so that it must call itself.
constexpr std::string_view kZsh = R"zsh(#compdef PROGRAM
# zsh completion for PROGRAM
_PROGRAM() {
  local choice meaning files=0
  local -a choices
  while IFS=$'\t' read -r choice meaning; do
    case $choice in
      :0) files=1 ;;
      :*) ;;
      *) choices+=("${choice//:/\\:}${meaning:+:$meaning}") ;;
    esac
  done < <("${words[1]/#\~/$HOME}" __complete "${(@)words[2,CURRENT-1]}" "$PREFIX" 2>/dev/null)
  compset -P '-*='
  if (( $#choices )); then
    _describe choice choices
  elif (( files )); then
    _files
  fi
}
if [[ ${funcstack[1]} == _PROGRAM ]]; then
  _PROGRAM "$@"
else
  compdef _PROGRAM PROGRAM
fi
)zsh";

// fish replaces the whole word, and so "--flag=" is put before each answer.
constexpr std::string_view kFish = R"fish(# fish completion for PROGRAM
function __PROGRAM_complete
    set -l typed (commandline -opc)
    set -l program $typed[1]
    set -e typed[1]
    set -l current (commandline -ct)
    set -l flag (string match -r -- '^-.*=' "$current")
    set -l answer ($program __complete $typed "$current" 2>/dev/null)
    set -l choices (string match -v -r -- '^:[0-9]+$' $answer)
    if test (count $choices) -gt 0
        printf '%s\n' "$flag"$choices
    else if contains -- ':0' $answer
        __fish_complete_path "$current"
    end
end
complete -c PROGRAM -f -a '(__PROGRAM_complete)'
)fish";

// Without an answer, PowerShell offers names of files by itself. It cannot pass an empty word, so a
// blank stands for it.
constexpr std::string_view kPowerShell = R"ps(# powershell completion for PROGRAM
Register-ArgumentCompleter -Native -CommandName 'PROGRAM' -ScriptBlock {
    param($wordToComplete, $commandAst, $cursorPosition)
    $typed = @($commandAst.CommandElements | Select-Object -Skip 1 |
        Where-Object { $_.Extent.StartOffset -lt $cursorPosition } | ForEach-Object { "$_" })
    if ("$wordToComplete" -eq '') { $typed += ' ' }
    $flag = if ("$wordToComplete" -match '^-.*=') { $Matches[0] } else { '' }
    $answer = & 'PROGRAM' __complete @typed 2>$null
    $answer | Where-Object { $_ -notmatch '^:\d+$' } | ForEach-Object {
        $choice, $meaning = $_ -split "`t", 2
        if (-not $meaning) { $meaning = $choice }
        [System.Management.Automation.CompletionResult]::new(
            "$flag$choice", $choice, 'ParameterValue', $meaning)
    }
}
)ps";

constexpr std::array<std::pair<std::string_view, std::string_view>, 4> kScripts = {
    {{"bash", kBash}, {"zsh", kZsh}, {"fish", kFish}, {"powershell", kPowerShell}}};

}  // namespace

std::optional<std::string> CompletionScript(const std::string& shell, const std::string& program) {
  for (const auto& [name, text] : kScripts) {
    if (name != shell) continue;
    return ReplaceAll(std::string(text), kProgram, program);
  }
  return std::nullopt;
}

}  // namespace quorate::ctl::cli
