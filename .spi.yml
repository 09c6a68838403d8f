# SwiftPM leaves re-exported declarations out of a module's documentation, so each module with API for users is listed.
version: 1
builder:
  configs:
    - documentation_targets:
        - DistCheck
        - DistCheckLanguage
        - DistCheckMappings
        - DistCheckKernel
        - DistCheckLogs
        - DistCheckMessages
