check-packages:
  stage: %{check_stage}
  needs: []
  inherit: {default: [tags]}
  image: condaforge/miniforge3
  variables: {GIT_DEPTH: "0"}
%{check_rules}
  script:
    - conda create --quiet --yes --prefix /tmp/tools %{check_packages}
    - export PATH="/tmp/tools/bin:$PATH"
%{check_commands}
    - env -u PUSH_TOKEN pip install --quiet "%{requirement}"
    - pkgupdate check --build

update-packages:
  stage: %{stage}
  needs: []
  inherit: {default: [tags]}
  image: condaforge/miniforge3
  resource_group: package-updates
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule" && $PACKAGE_UPDATES == "true"
    - if: $CI_PIPELINE_SOURCE == "schedule" && $CI_PIPELINE_SCHEDULE_DESCRIPTION == "package updates"
    - if: $CI_PIPELINE_SOURCE == "push" && $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
      changes: ["**/Kptfile*"]
      allow_failure: true
  script:
    - conda create --quiet --yes --prefix /tmp/tools %{conda_packages}
    - export PATH="/tmp/tools/bin:$PATH"
%{program_commands}
    - env -u PUSH_TOKEN pip install --quiet "%{requirement}"
    - git remote set-url --push origin "$CI_SERVER_PROTOCOL://token:$PUSH_TOKEN@${CI_PROJECT_URL#*://}.git"
    - pkgupdate bot --branch package-updates --requests release --auto-merge squash --dashboard
