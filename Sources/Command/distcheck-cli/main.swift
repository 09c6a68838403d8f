import DistCheckCommandLine

await Main.main()
