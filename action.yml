name: Highwater
description: Search a replication protocol for violations, explore all its states within bounds, or check what a real cluster left

inputs:
  arguments:
    description: |
      The command and its options, as in `search --model raft --for 5m` or `validate kafka brokers/*`.
      Blanks divide them, patterns of files are expanded, and quotes are letters like any other.
    default: search
  crate:
    description: |
      The folder of your own crate, whose `main` calls `Lab::main`. Its program runs in place of `highwater`, in that folder.
    default: ""
  program:
    description: |
      The shell command that starts your own nodes, as in `python3 replica.py`. It is passed as `--program`.
    default: ""
  accept-undecided:
    description: Pass if nothing is violated but not all was checked, as when --for has ended an exploration
    default: "false"
  artifact:
    description: The name under which findings are kept; each use in a run needs its own
    default: highwater-findings

outputs:
  verdict:
    description: "`clean`, `violated` or `undecided`; empty if there is none"
    value: ${{ steps.run.outputs.verdict }}
  findings:
    description: The folder with what was printed, and with the files that the command wrote, such as scenarios and pages
    value: ${{ steps.run.outputs.findings }}

runs:
  using: composite
  steps:
    - name: Install highwater
      shell: bash
      env:
        # Within a step these two would be of another action.
        REF: ${{ github.action_ref }}
        REPOSITORY: ${{ github.action_repository }}
        CRATE: ${{ inputs.crate }}
      run: bash "$GITHUB_ACTION_PATH/.ci/github/action-install"

    - name: Run highwater
      id: run
      shell: bash
      env:
        ARGUMENTS: ${{ inputs.arguments }}
        CRATE: ${{ inputs.crate }}
        PROGRAM: ${{ inputs.program }}
        ACCEPT_UNDECIDED: ${{ inputs.accept-undecided }}
      run: bash "$GITHUB_ACTION_PATH/.ci/github/action-run"

    - name: Keep what was found
      if: always() && steps.run.outputs.findings != ''
      uses: actions/upload-artifact@v7
      with:
        name: ${{ inputs.artifact }}
        path: ${{ steps.run.outputs.findings }}
