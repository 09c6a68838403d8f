import DistCheckKernel

extension SpecificationError {
  /// Creates the error without a source location. This overload keeps code for the first release compiling.
  public static func duplicateName(_ name: String) -> SpecificationError {
    .duplicateName(name, SourceLocation(file: "", line: 0))
  }
}
