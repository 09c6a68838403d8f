// `import DistCheckSwift` means the same as `import DistCheck`.
@_exported import DistCheck
