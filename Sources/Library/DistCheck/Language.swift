// A specification needs to import only this module.
@_exported import DistCheckLanguage
